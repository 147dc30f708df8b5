package io.cyxcloud.cli.users;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.QuotaOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages the users of the S3 API. */
@Command(
        name = "user",
        description = "List and manage users, their access keys, policies and groups.",
        subcommands = {UserKeyCommand.class, UserPolicyCommand.class, UserGroupCommand.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UserCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Command(
            name = "create",
            description = "Create a user.",
            footer =
                    "A user can do only what a policy allows, unless it is a tenant. Without --key, the user has no access key. 'cyxcloud user key create NAME' adds one.")
    int create(
            @Mixin AdminOptions admin,
            @Parameters(
                            paramLabel = "NAME",
                            description = "User name: 1 to 64 letters, digits or any of +=,.@_-")
                    String name,
            @Option(
                            names = "--display-name",
                            paramLabel = "TEXT",
                            description = "Display name in S3 responses. Default: NAME.")
                    @Nullable String displayName,
            @Option(
                            names = "--tenant",
                            description =
                                    "Give the user a separate account, in which it creates and owns buckets.")
                    boolean tenant,
            @Option(
                            names = "--policy",
                            paramLabel = "POLICY",
                            description =
                                    "Policy to attach, such as read-only or read-write:BUCKET. Repeatable.")
                    @Nullable List<String> policies,
            @Option(
                            names = "--key",
                            description = "Also create an access key. Implied by --access-key.")
                    boolean withKey,
            @Mixin KeyPairOptions pair)
            throws InterruptedException, IOException {
        UserApi.NewKey key = pair.request(name);
        boolean hasKey = withKey || key.accessKey() != null;
        try (AdminClient client = admin.open("user create")) {
            var _ = client.call(UserApi.CREATE, new UserApi.NewUser(name, displayName, tenant));
            try {
                for (String policy : policies == null ? List.<String>of() : policies) {
                    var _ =
                            client.call(
                                    PolicyApi.of(EntityKind.USER).attach(),
                                    new PolicyApi.Binding(name, policy));
                }
                if (hasKey) {
                    UserKeyCommand.show(spec, client.call(UserApi.CREATE_KEY, key), key, false);
                } else {
                    Terminal.print(
                            spec,
                            "created %s; 'cyxcloud user key create %s' gives it an access key"
                                    .formatted(name, name));
                }
            } catch (OperatorException e) {
                throw new OperatorException(
                        "created %s, but %s. Continue with 'cyxcloud user policy attach' and 'cyxcloud user key create'"
                                .formatted(name, e.getMessage()),
                        e);
            }
        }
        return 0;
    }

    /** Lists the users. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        List<UserApi.User> users = new ArrayList<>();
        try (AdminClient client = admin.open("user")) {
            String after = null;
            do {
                UserApi.UserPage page =
                        client.call(UserApi.LIST, new UserApi.UserQuery(null, after, 0));
                users.addAll(page.users());
                after = page.next();
            } while (after != null);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(json ? UserReport.json(users) : UserReport.users(users));
        out.flush();
        return 0;
    }

    enum Status {
        ENABLED,
        DISABLED
    }

    @Command(
            name = "update",
            description = "Disable or enable a user or a group.",
            footer =
                    "All keys and sessions of a disabled user are rejected. The policies of a disabled group allow nothing, but still deny.")
    int update(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NAME", description = "User or group name.") String name,
            @Option(names = "--group", description = "NAME is a group.") boolean isGroup,
            @Option(
                            names = "--status",
                            paramLabel = "STATUS",
                            required = true,
                            description = "enabled or disabled.")
                    Status status)
            throws InterruptedException, IOException {
        boolean disabled = status == Status.DISABLED;
        var _ =
                admin.call(
                        isGroup ? UserApi.SET_GROUP_STATUS : UserApi.SET_STATUS,
                        new UserApi.StatusChange(name, disabled));
        Terminal.print(
                spec,
                (disabled ? "disabled " : "enabled ") + name + "; takes effect within seconds");
        return 0;
    }

    @Command(
            name = "delete",
            description = "Delete a user that has no access keys, policies or groups.",
            footer = "A tenant's buckets are kept. The root key can access and delete them.")
    int delete(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NAME", description = "User name.") String name)
            throws InterruptedException, IOException {
        UserApi.User user = admin.call(UserApi.DELETE, new UserApi.Name(name));
        Terminal.print(
                spec,
                user.tenant()
                        ? "deleted %s; buckets of owner %s stay".formatted(name, user.ownerId())
                        : "deleted " + name);
        return 0;
    }

    @Command(
            name = "quota",
            description = "Show or set the quota for all of a tenant's buckets combined.",
            footer = "Gateways apply the change within seconds. Existing data is not affected.")
    int quota(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Mixin QuotaOptions options,
            @Option(
                            names = "--buckets",
                            paramLabel = "N",
                            description =
                                    "Maximum number of buckets. 0 selects the default, 10,000.")
                    @Nullable Long buckets)
            throws InterruptedException, IOException {
        if (buckets != null && buckets < 0) {
            throw new OperatorException("--buckets " + buckets + ": expected 0 or more");
        }
        Quota quota;
        try (AdminClient client = admin.open("user quota")) {
            UserApi.UserQuota before = client.call(UserApi.GET, new UserApi.Name(name)).quota();
            quota =
                    options.applyTo(
                            new Quota(
                                    before.sizeBytesMax(),
                                    before.objectCountMax(),
                                    buckets == null ? before.bucketCountMax() : buckets));
            UserApi.UserQuota after =
                    new UserApi.UserQuota(
                            quota.sizeBytesMax(), quota.objectCountMax(), quota.bucketCountMax());
            if (!after.equals(before)) {
                var _ = client.call(UserApi.SET_QUOTA, new UserApi.QuotaChange(name, after));
            }
        }
        long limit = quota.bucketCountMax();
        Terminal.print(
                spec,
                "%s: %s; bucket limit: %s"
                        .formatted(
                                name,
                                QuotaOptions.text(quota),
                                limit == 0 ? "default" : Long.toString(limit)));
        return 0;
    }
}
