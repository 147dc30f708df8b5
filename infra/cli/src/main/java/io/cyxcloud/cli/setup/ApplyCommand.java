package io.cyxcloud.cli.setup;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.setup.Setup;
import io.cyxcloud.cli.options.AdminOptions;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.tools.transfer.S3Connection;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Applies a setup file to a running cluster. */
@Command(
        name = "apply",
        description = "Set up buckets, users and policies from a YAML file.",
        footer = {
            "What the file does not name stays as it is.",
            "Example:",
            "  cyxcloud apply setup.yaml --dry-run"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class ApplyCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            description = "YAML with the sections buckets, users, groups, policies and targets.")
    private Path file;

    @Option(names = "--dry-run", description = "Print the changes without making them.")
    private boolean isDryRun;

    @Option(
            names = "--accept-loss",
            description =
                    "Add expiration rules or suspend versioning even if a bucket has objects.")
    private boolean acceptsLoss;

    @Mixin private AdminOptions options = new AdminOptions();
    @Spec private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        Setup setup = Setup.read(file, System.getenv());
        PrintWriter out = spec.commandLine().getOut();
        S3Connection gateway = options.gateway();
        // Only the server knows the notification targets in its own settings and environment.
        try (AdminClient admin = options.openConsole();
                RawS3Client s3 = gateway.open(Duration.ofMinutes(1))) {
            var clients =
                    new Setup.Clients(
                            admin, s3, gateway.credentials().resolveCredentials().accessKeyId());
            if (isDryRun) {
                List<String> changes = setup.preview(clients, acceptsLoss);
                changes.forEach(out::println);
                out.println(summary("Would make", changes.size()));
            } else {
                out.println(summary("Made", setup.apply(clients, acceptsLoss, out::println)));
            }
        } catch (IOException e) {
            throw new OperatorException(
                    "a request to %s failed: %s".formatted(gateway.endpoint(), e.getMessage()), e);
        }
        return 0;
    }

    private static String summary(String verb, int count) {
        return count == 0 ? "No changes." : verb + " " + Plural.of(count, "change") + ".";
    }
}
