package io.cyxcloud.cli.users;

import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityCommand.CreateAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.DeleteAccessKey;
import io.cyxcloud.events.identity.IdentityCommand.SetAccessKeyStatus;
import io.cyxcloud.events.identity.IdentityRejection;
import io.cyxcloud.events.identity.IdentityReply.IdentityRejected;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.s3.identity.AccessKeyPair;
import io.cyxcloud.server.admin.identity.UserRegistry;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages the access keys of users. */
@Command(name = "key", description = "Manage access keys of users.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class UserKeyCommand {
    @Spec private CommandSpec spec;

    @Command(
            name = "create",
            description = "Create an access key for a user. The secret is shown only once.")
    int create(
            @Mixin UserOptions users,
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Option(names = "--json", description = "Print a JSON object.") boolean json)
            throws InterruptedException, IOException {
        AccessKeyPair pair = AccessKeyPair.generate();
        var _ =
                users.withRegistry(registry ->
                        UserOptions.execute(
                                registry,
                                new CreateAccessKey(
                                        UserOptions.commandId(),
                                        name,
                                        pair.accessKey(),
                                        registry.encryptSecret(pair),
                                        System.currentTimeMillis())));
        print(json ? UserReport.credentialsJson(pair) : UserReport.credentials(pair));
        if (!json) {
            PrintWriter err = spec.commandLine().getErr();
            err.println("The secret is shown only once.");
            err.flush();
        }
        return 0;
    }

    @Command(name = "list", description = "List a user's access keys.")
    int list(
            @Mixin UserOptions users,
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws InterruptedException, IOException {
        UserRow user =
                users.withRegistry(UserRegistry::users).stream()
                        .filter(row -> row.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> noSuchUser(name));
        print(json ? EventJson.lines(user.keys()) : UserReport.keys(user));
        return 0;
    }

    @Command(
            name = "disable",
            description = "Disable an access key. Requests signed with it are rejected.")
    int disable(@Mixin UserOptions users, @Mixin KeyParameter key)
            throws InterruptedException, IOException {
        return change(users, key, "disabled", status(key, AccessKeyStatus.INACTIVE));
    }

    @Command(name = "enable", description = "Enable a disabled access key.")
    int enable(@Mixin UserOptions users, @Mixin KeyParameter key)
            throws InterruptedException, IOException {
        return change(users, key, "enabled", status(key, AccessKeyStatus.ACTIVE));
    }

    @Command(name = "delete", description = "Permanently delete an access key.")
    int delete(@Mixin UserOptions users, @Mixin KeyParameter key)
            throws InterruptedException, IOException {
        return change(
                users,
                key,
                "deleted",
                new DeleteAccessKey(
                        UserOptions.commandId(), key.accessKey, System.currentTimeMillis()));
    }

    /** The access key argument. */
    static final class KeyParameter {
        @Parameters(paramLabel = "KEY", description = "Access key id.")
        private String accessKey = "";
    }

    private int change(
            UserOptions users, KeyParameter key, String done, IdentityCommand.ForUser command)
            throws InterruptedException, IOException {
        UserRow user = users.execute(command);
        print(
                "%s %s of %s; takes effect within seconds%n"
                        .formatted(done, key.accessKey, user.name()));
        return 0;
    }

    private static IdentityCommand.ForUser status(KeyParameter key, AccessKeyStatus status) {
        return new SetAccessKeyStatus(
                UserOptions.commandId(), key.accessKey, status, System.currentTimeMillis());
    }

    private static OperatorException noSuchUser(String name) {
        return new OperatorException(
                UserReport.explain(
                        new IdentityRejected(
                                IdentityRejection.NO_SUCH_ENTITY, "there is no user " + name)));
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
