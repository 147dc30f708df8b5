package io.cyxcloud.cli.users;

import io.cyxcloud.cli.users.UserReport.PolicyRow;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.IdentityCommand.SetInlinePolicy;
import io.cyxcloud.s3.policy.core.IdentityPolicies;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages the inline policies of users and groups. */
@Command(
        name = "policy",
        description = "Manage policies that grant access beyond a user's own buckets.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class UserPolicyCommand {
    @Spec private CommandSpec spec;

    /** Arguments that select a user or a group. */
    static final class EntityParameter {
        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "User name, or group name with --group.")
        private String name = "";

        @Option(names = "--group", description = "Treat NAME as a group.")
        private boolean group;

        Entity entity() {
            return group ? Entity.group(name) : Entity.user(name);
        }
    }

    @Command(name = "set", description = "Add or replace a policy of a user or group.")
    int set(
            @Mixin UserOptions users,
            @Mixin EntityParameter target,
            @Parameters(index = "1", paramLabel = "POLICY", description = "Policy name.")
                    String policy,
            @Parameters(
                            index = "2",
                            paramLabel = "FILE",
                            description = "File that contains the policy in AWS IAM JSON format.")
                    Path file)
            throws InterruptedException, IOException {
        return change(users, target, policy, read(file), "set");
    }

    @Command(name = "delete", description = "Delete a policy of a user or group.")
    int delete(
            @Mixin UserOptions users,
            @Mixin EntityParameter target,
            @Parameters(index = "1", paramLabel = "POLICY", description = "Policy name.")
                    String policy)
            throws InterruptedException, IOException {
        return change(users, target, policy, null, "deleted");
    }

    @Command(name = "list", description = "Show the policies of a user or a group.")
    int list(
            @Mixin UserOptions users,
            @Mixin EntityParameter target,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json)
            throws InterruptedException, IOException {
        List<PolicyRow> policies =
                users.withRegistry(registry -> registry.entity(target.entity()))
                        .map(UserReport::policies)
                        .orElse(List.of());
        print(json ? EventJson.lines(policies) : UserReport.text(policies));
        return 0;
    }

    private int change(
            UserOptions users,
            EntityParameter target,
            String policy,
            @Nullable String document,
            String done)
            throws InterruptedException, IOException {
        users.change(
                new SetInlinePolicy(
                        UserOptions.commandId(),
                        target.entity(),
                        policy,
                        document,
                        System.currentTimeMillis()));
        print("%s %s of %s; takes effect within seconds%n".formatted(done, policy, target.name));
        return 0;
    }

    private static String read(Path file) {
        try {
            return IdentityPolicies.check(Files.readString(file));
        } catch (IOException e) {
            throw new OperatorException("policy " + file + " cannot be read: " + e, e);
        } catch (S3Exception e) {
            throw new OperatorException("policy " + file + ": " + e.text(), e);
        }
    }

    private void print(String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.print(text);
        out.flush();
    }
}
