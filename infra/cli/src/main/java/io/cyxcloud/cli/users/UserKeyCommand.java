package io.cyxcloud.cli.users;

import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.cli.options.TimestampArgument;
import io.cyxcloud.events.identity.AccessKeyStatus;
import io.cyxcloud.runtime.config.ConfigValue;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages the access keys of users. */
@Command(name = "key", description = "List and manage the access keys of users.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UserKeyCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;

    @Parameters(
            arity = "0..1", // picocli would otherwise require it before a subcommand too
            paramLabel = "NAME",
            description = "List this user's access keys.")
    private @Nullable String listed;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Option(
            names = "--policy-of",
            paramLabel = "KEY",
            description = "Print the policy of this access key instead.")
    private @Nullable String policyOf;

    @Command(
            name = "create",
            description = "Create an access key for a user. The secret is shown only once.",
            footer = "A key with a policy or an expiry cannot create or activate keys.")
    int create(
            @Mixin AdminOptions admin,
            @Parameters(paramLabel = "NAME", description = "User name.") String name,
            @Option(names = "--json", description = "Print a JSON object.") boolean json,
            @Option(
                            names = "--policy",
                            paramLabel = "FILE",
                            description =
                                    "Limit the key to what both this IAM policy and the user's policies allow.")
                    @Nullable Path policy,
            @Option(
                            names = "--expires",
                            paramLabel = "TIME",
                            description =
                                    "When the key stops working: after a duration such as 90d, or at a time such as 2027-06-30T00:00:00Z.")
                    @Nullable String expires,
            @Mixin KeyPairOptions pair)
            throws InterruptedException, IOException {
        UserApi.NewKey chosen = pair.request(name);
        UserApi.NewKey request =
                new UserApi.NewKey(
                        name,
                        chosen.accessKey(),
                        chosen.secret(),
                        policy == null ? null : UserPolicyCommand.read(policy),
                        expires == null ? null : expiresMs(expires, System.currentTimeMillis()),
                        null);
        show(spec, admin.call(UserApi.CREATE_KEY, request), request, json);
        return 0;
    }

    /** Parses a duration from now, or a time. */
    static long expiresMs(String text, long nowMs) {
        try {
            return Math.addExact(nowMs, ConfigValue.duration(text).toMillis());
        } catch (IllegalArgumentException | ArithmeticException e) {
            return TimestampArgument.parseMs(text);
        }
    }

    /** Lists a user's access keys, or prints the policy of one. */
    @Override
    public Integer call() throws IOException, InterruptedException {
        if (policyOf != null) {
            if (listed != null || json) {
                throw new ParameterException(
                        spec.commandLine(), "--policy-of takes neither NAME nor --json");
            }
            String policy =
                    admin.call(UserApi.GET_KEY_POLICY, new UserApi.KeyId(policyOf)).policy();
            Terminal.print(spec, policy == null ? policyOf + " has no policy" : policy);
            return 0;
        }
        if (listed == null) {
            throw new ParameterException(spec.commandLine(), "Missing required NAME or COMMAND");
        }
        List<UserApi.Key> keys = admin.call(UserApi.LIST_KEYS, new UserApi.Name(listed)).keys();
        Terminal.write(
                spec,
                json ? UserReport.json(keys) : UserReport.keys(keys, System.currentTimeMillis()));
        return 0;
    }

    @Command(name = "update", description = "Deactivate or activate an access key.")
    int update(
            @Mixin AdminOptions admin,
            @Mixin KeyParameter key,
            @Option(
                            names = "--status",
                            paramLabel = "STATUS",
                            required = true,
                            description =
                                    "active or inactive. Requests signed with an inactive key are rejected.")
                    AccessKeyStatus status)
            throws InterruptedException, IOException {
        return report(
                status == AccessKeyStatus.ACTIVE ? "activated" : "deactivated",
                key,
                admin.call(UserApi.UPDATE_KEY, new UserApi.KeyChange(key.accessKey, status)));
    }

    @Command(name = "delete", description = "Permanently delete an access key.")
    int delete(@Mixin AdminOptions admin, @Mixin KeyParameter key)
            throws InterruptedException, IOException {
        return report(
                "deleted", key, admin.call(UserApi.DELETE_KEY, new UserApi.KeyId(key.accessKey)));
    }

    /** The access key argument. */
    static final class KeyParameter {
        @Parameters(paramLabel = "KEY", description = "Access key id.")
        private String accessKey = "";
    }

    private int report(String done, KeyParameter key, UserApi.Name user) {
        Terminal.write(
                spec,
                "%s %s of %s; takes effect within seconds%n"
                        .formatted(done, key.accessKey, user.name()));
        return 0;
    }

    /** Prints a new key pair. The text form omits a secret that the caller chose. */
    static void show(
            CommandSpec spec, UserApi.CreatedKey key, UserApi.NewKey request, boolean json) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.print(UserReport.json(List.of(key)));
        } else if (request.secret() != null) {
            out.printf("created access key %s of %s%n", key.accessKey(), request.name());
        } else {
            out.print(UserReport.credentials(key));
            spec.commandLine().getErr().println("The secret is shown only once.");
            spec.commandLine().getErr().flush();
        }
        out.flush();
    }
}
