package io.cyxcloud.cli.users;

import io.cyxcloud.cli.users.UserReport.GroupRow;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityCommand.CreateEntity;
import io.cyxcloud.events.identity.IdentityCommand.DeleteEntity;
import io.cyxcloud.events.identity.IdentityCommand.SetMembership;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.server.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages groups of users that share policies. */
@Command(name = "group", description = "Manage groups of users that share policies.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class UserGroupCommand {
    @Spec private CommandSpec spec;

    /** The group name argument. */
    static final class GroupParameter {
        @Parameters(index = "0", paramLabel = "GROUP", description = "Group name.")
        private String name = "";
    }

    @Command(
            name = "create",
            description = "Create a group.",
            footer =
                    "Grant permissions to its members with 'cyxcloud user policy set --group GROUP"
                            + " ...'.")
    int create(@Mixin UserOptions users, @Mixin GroupParameter group)
            throws InterruptedException, IOException {
        users.change(
                new CreateEntity(
                        UserOptions.commandId(),
                        Entity.group(group.name),
                        AccessKeyPair.newId(),
                        "",
                        "",
                        System.currentTimeMillis()));
        return print("created group %s%n".formatted(group.name));
    }

    @Command(name = "delete", description = "Delete a group that has no members or policies.")
    int delete(@Mixin UserOptions users, @Mixin GroupParameter group)
            throws InterruptedException, IOException {
        users.change(
                new DeleteEntity(
                        UserOptions.commandId(),
                        Entity.group(group.name),
                        System.currentTimeMillis()));
        return print("deleted group %s%n".formatted(group.name));
    }

    @Command(name = "list", description = "List the groups and their members.")
    int list(
            @Mixin UserOptions users,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws InterruptedException, IOException {
        List<GroupRow> groups =
                users.withRegistry(registry ->
                        UserReport.groups(
                                registry.entities(EntityKind.GROUP),
                                registry.entities(EntityKind.USER)));
        return print(json ? EventJson.lines(groups) : UserReport.table(groups));
    }

    @Command(name = "add", description = "Add a user to a group.")
    int add(
            @Mixin UserOptions users,
            @Mixin GroupParameter group,
            @Parameters(index = "1", paramLabel = "NAME", description = "User name.") String name)
            throws InterruptedException, IOException {
        return change(users, group, name, true);
    }

    @Command(name = "remove", description = "Remove a user from a group.")
    int remove(
            @Mixin UserOptions users,
            @Mixin GroupParameter group,
            @Parameters(index = "1", paramLabel = "NAME", description = "User name.") String name)
            throws InterruptedException, IOException {
        return change(users, group, name, false);
    }

    private int change(UserOptions users, GroupParameter group, String name, boolean member)
            throws InterruptedException, IOException {
        users.change(
                new SetMembership(
                        UserOptions.commandId(),
                        name,
                        group.name,
                        member,
                        System.currentTimeMillis()));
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
