package io.cyxcloud.cli.users;

import io.cyxcloud.cli.options.QuotaOptions;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateUser;
import io.cyxcloud.events.identity.IdentityCommand.DeleteUser;
import io.cyxcloud.events.identity.IdentityCommand.SetUserQuota;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.server.admin.identity.UserRegistry;
import io.cyxcloud.server.config.ByteSize;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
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
        description = "Manage users, their access keys, policies and groups.",
        subcommands = {UserKeyCommand.class, UserPolicyCommand.class, UserGroupCommand.class})
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class UserCommand {
    @Spec private CommandSpec spec;

    @Command(
            name = "create",
            description = "Create a user.",
            footer =
                    "A new user has no access key. Create one with 'cyxcloud user key create"
                            + " NAME'.")
    int create(
            @Mixin UserOptions users,
            @Parameters(
                            paramLabel = "NAME",
                            description = "User name: 1 to 64 letters, digits or any of +=,.@_-")
                    String name,
            @Option(
                            names = "--display-name",
                            paramLabel = "TEXT",
                            description = "Display name in S3 responses. Default: NAME.")
                    @Nullable String displayName)
            throws InterruptedException, IOException {
        var _ =
                users.execute(
                        new CreateUser(
                                UserOptions.commandId(),
                                name,
                                displayName == null ? name : displayName,
                                AccessKeyPair.newId(),
                                System.currentTimeMillis()));
        print(
                "created %s; 'cyxcloud user key create %s' gives it an access key"
                        .formatted(name, name));
        return 0;
    }

    @Command(name = "list", description = "List the users.")
    int list(
            @Mixin UserOptions options,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws InterruptedException, IOException {
        List<UserRow> users = options.withRegistry(UserRegistry::users);
        PrintWriter out = spec.commandLine().getOut();
        out.print(json ? EventJson.lines(users) : UserReport.users(users));
        out.flush();
        return 0;
    }

    @Command(
            name = "delete",
            description = "Delete a user that has no access keys, policies or groups.",
            footer = "The user's buckets are kept. The root key can access and delete them.")
    int delete(
            @Mixin UserOptions users,
            @Parameters(paramLabel = "NAME", description = "User name.") String name)
            throws InterruptedException, IOException {
        UserRow user =
                users.execute(
                        new DeleteUser(UserOptions.commandId(), name, System.currentTimeMillis()));
        print("deleted %s; buckets of owner %s stay".formatted(name, user.ownerId()));
        return 0;
    }

    @Command(
            name = "quota",
            description = "Show or set the quota for all of a user's buckets combined.",
            footer = "Gateways apply the change within seconds. Existing data is not affected.")
    int quota(
            @Mixin UserOptions users,
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Mixin QuotaOptions options,
            @Option(
                            names = "--buckets",
                            paramLabel = "N",
                            description =
                                    "Maximum number of buckets. 0 selects the default,"
                                            + " gateway.bucketsPerUserMax.")
                    @Nullable Long buckets)
            throws InterruptedException, IOException {
        if (buckets != null && buckets < 0) {
            throw new OperatorException("--buckets " + buckets + ": expected 0 or more");
        }
        UserRow user =
                users.withRegistry(registry -> {
                    UserRow before =
                            registry.users().stream()
                                    .filter(one -> one.name().equals(name))
                                    .findFirst()
                                    .orElseThrow(() ->
                                            new OperatorException("there is no user " + name));
                    Quota stored = options.applyTo(before.quota());
                    Quota quota =
                            buckets == null
                                    ? stored
                                    : new Quota(
                                            stored.sizeBytesMax(),
                                            stored.objectCountMax(),
                                            buckets);
                    return quota.equals(before.quota())
                            ? before
                            : UserOptions.execute(
                                    registry,
                                    new SetUserQuota(
                                            UserOptions.commandId(),
                                            name,
                                            quota,
                                            System.currentTimeMillis()));
                });
        long limit = user.quota().bucketCountMax();
        print(
                "%s: %s; bucket limit: %s"
                        .formatted(
                                name,
                                QuotaOptions.text(user.quota()),
                                limit == 0 ? "default" : Long.toString(limit)));
        return 0;
    }

    @Command(
            name = "log-limit",
            description = "Set the size limit of the log of IAM changes.",
            footer =
                    "At the limit, only removals are accepted. Every gateway reads this log when it"
                            + " starts, and every checkpoint contains it.")
    int logLimit(
            @Mixin UserOptions users,
            @Parameters(paramLabel = "SIZE", description = "New limit. It is 256MiB at first.")
                    String size)
            throws InterruptedException, IOException {
        ByteSize limit;
        try {
            limit = ByteSize.parse(size);
        } catch (IllegalArgumentException e) {
            throw new OperatorException(size + ": " + e.getMessage(), e);
        }
        users.change(new IdentityCommand.SetEventLimit(UserOptions.commandId(), limit.bytes()));
        print("the log of IAM changes is limited to " + limit);
        return 0;
    }

    private void print(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}
