package io.cyxcloud.cli.users;

import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.cli.options.AdminOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages groups of users that share policies. */
@Command(name = "group", description = "List and manage groups of users that share policies.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UserGroupCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    /** Arguments that select a group or one of its members. */
    static final class GroupParameters {
        @Parameters(index = "0", paramLabel = "GROUP", description = "Group name.")
        private String name = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "User name.")
        private @Nullable String user;
    }

    /** Lists the groups and their members. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        List<UserApi.Group> groups = admin.call(UserApi.LIST_GROUPS, None.VALUE).groups();
        return print(json ? UserReport.json(groups) : UserReport.table(groups));
    }

    @Command(
            name = "add",
            description = "Add a group, or add a user to one.",
            footer =
                    "Grant permissions to its members with 'cyxcloud user policy attach --group"
                            + " GROUP ...'.")
    int add(@Mixin AdminOptions admin, @Mixin GroupParameters group)
            throws InterruptedException, IOException {
        if (group.user != null) {
            return change(admin, group, group.user, true);
        }
        var _ = admin.call(UserApi.CREATE_GROUP, new UserApi.Name(group.name));
        return print("created group %s%n".formatted(group.name));
    }

    @Command(
            name = "remove",
            description = "Remove a user from a group, or a group without members and policies.")
    int remove(@Mixin AdminOptions admin, @Mixin GroupParameters group)
            throws InterruptedException, IOException {
        if (group.user != null) {
            return change(admin, group, group.user, false);
        }
        var _ = admin.call(UserApi.DELETE_GROUP, new UserApi.Name(group.name));
        return print("deleted group %s%n".formatted(group.name));
    }

    private int change(AdminOptions admin, GroupParameters group, String name, boolean member)
            throws InterruptedException, IOException {
        var _ =
                admin.call(
                        member ? UserApi.ADD_MEMBER : UserApi.REMOVE_MEMBER,
                        new UserApi.Membership(group.name, name));
        return print(
                "%s is %s group %s; takes effect within seconds%n"
                        .formatted(name, member ? "in" : "no longer in", group.name));
    }

    private int print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
        return 0;
    }
}
