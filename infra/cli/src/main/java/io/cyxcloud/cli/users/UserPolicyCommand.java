package io.cyxcloud.cli.users;

import io.cyxcloud.admin.api.None;
import io.cyxcloud.admin.identity.PolicyApi;
import io.cyxcloud.admin.identity.UserApi;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.nio.file.Files;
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

/** Manages policies. */
@Command(
        name = "policy",
        description = "List and manage policies that grant access beyond a user's own buckets.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UserPolicyCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private AdminOptions admin;
    @Mixin private KindOptions listedKind;

    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            description =
                    "List the policies of this user, group or role. Default: list all built-in and managed policies.")
    private @Nullable String listed;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    /** Options that say whether a name is a user, group or role. */
    static final class KindOptions {
        @Option(names = "--group", description = "Treat NAME as a group.")
        private boolean group;

        @Option(names = "--role", description = "Treat NAME as a role.")
        private boolean role;

        PolicyApi.Holder api() {
            if (group && role) {
                throw new OperatorException("--group cannot be combined with --role");
            }
            return PolicyApi.of(
                    group ? EntityKind.GROUP : role ? EntityKind.ROLE : EntityKind.USER);
        }
    }

    /** Arguments that select a user, group or role. */
    static final class EntityParameter {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "User name, or the name of a group or role.")
        private String name = "";

        @Mixin private KindOptions kind = new KindOptions();
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (listed != null) {
            List<PolicyApi.HeldPolicy> held =
                    admin.call(listedKind.api().list(), new UserApi.Name(listed)).policies();
            Terminal.write(spec, json ? UserReport.json(held) : UserReport.text(held));
        } else if (listedKind.group || listedKind.role) {
            throw new ParameterException(spec.commandLine(), "Missing required NAME");
        } else {
            List<PolicyApi.Policy> all = admin.call(PolicyApi.LIST, None.VALUE).policies();
            Terminal.write(spec, json ? UserReport.json(all) : UserReport.catalog(all));
        }
        return 0;
    }

    @Command(name = "attach", description = "Attach a built-in, managed or inline policy.")
    int attach(
            @Mixin AdminOptions admin,
            @Mixin EntityParameter target,
            @Parameters(
                            index = "1",
                            paramLabel = "POLICY",
                            description = "Policy name, such as read-only or read-write:BUCKET.")
                    String policy,
            @Option(
                            names = "--inline",
                            paramLabel = "FILE",
                            description =
                                    "Add or replace an inline policy, from a file in AWS IAM JSON format.")
                    @Nullable Path file)
            throws InterruptedException, IOException {
        PolicyApi.Holder api = target.kind.api();
        var _ =
                file == null
                        ? admin.call(api.attach(), new PolicyApi.Binding(target.name, policy))
                        : admin.call(
                                api.put(), new PolicyApi.Inline(target.name, policy, read(file)));
        return report("attached", policy, target);
    }

    @Command(name = "detach", description = "Detach a policy.")
    int detach(
            @Mixin AdminOptions admin,
            @Mixin EntityParameter target,
            @Parameters(
                            index = "1",
                            paramLabel = "POLICY",
                            description = "Policy name, such as read-only or read-write:BUCKET.")
                    String policy,
            @Option(
                            names = "--inline",
                            description = "POLICY is an inline policy. Its document is deleted.")
                    boolean inline)
            throws InterruptedException, IOException {
        PolicyApi.Holder api = target.kind.api();
        var _ =
                admin.call(
                        inline ? api.delete() : api.detach(),
                        new PolicyApi.Binding(target.name, policy));
        return report("detached", policy, target);
    }

    @Command(
            name = "check",
            description = "Show whether a user may perform an S3 action. Exits with 1 if not.")
    int check(
            @Mixin AdminOptions admin,
            @Parameters(index = "0", paramLabel = "NAME", description = "User name.") String name,
            @Parameters(index = "1", paramLabel = "ACTION", description = "Such as s3:GetObject.")
                    String action,
            @Parameters(index = "2", paramLabel = "BUCKET[/KEY]", description = "Bucket or object.")
                    String resource)
            throws InterruptedException, IOException {
        String[] parts = resource.replaceFirst("^s3://", "").split("/", 2);
        PolicyApi.AccessResult result =
                admin.call(
                        PolicyApi.CHECK,
                        new PolicyApi.AccessQuery(
                                name, action, parts[0], parts.length > 1 ? parts[1] : null));
        Terminal.write(
                spec,
                "%s %s%n".formatted(result.allowed() ? "Allowed." : "Denied.", result.reason()));
        return result.allowed() ? 0 : 1;
    }

    private int report(String done, String policy, EntityParameter target) {
        Terminal.write(
                spec,
                "%s %s of %s; takes effect within seconds%n".formatted(done, policy, target.name));
        return 0;
    }

    static String read(Path file) {
        try {
            return IdentityPolicies.check(Files.readString(file));
        } catch (IOException e) {
            throw new OperatorException("policy " + file + " cannot be read: " + e, e);
        } catch (S3Exception e) {
            throw new OperatorException("policy " + file + ": " + e.text(), e);
        }
    }
}
