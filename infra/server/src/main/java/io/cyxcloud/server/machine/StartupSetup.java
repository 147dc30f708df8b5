package io.cyxcloud.server.machine;

import io.cyxcloud.admin.AdminService;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.setup.Setup;
import io.cyxcloud.backup.checkpoint.FoldCommits;
import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.jobs.s3client.http.OwnGateway;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.MachineConfig;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.runtime.pki.RootCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies {@code --init} and {@code --bucket} as root, and keeps the machine unready until then. A
 * failure stops only the start that founds a cluster, because stored data must stay available. Used
 * by the starting thread.
 */
record StartupSetup(Setup setup) {
    /** Joins move the log and the folds several times, and one attempt can wait for a minute. */
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(5);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    /** Returns empty if neither option is given. Throws {@link OperatorException} for a bad one. */
    static Optional<StartupSetup> read(MachineConfig config, Map<String, String> environment) {
        if (config.init().isEmpty() && config.buckets().isEmpty()) {
            return Optional.empty();
        }
        Setup file =
                config.init().isEmpty()
                        ? Setup.EMPTY
                        : Setup.read(Path.of(config.init()), environment);
        return Optional.of(new StartupSetup(file.withBuckets(config.buckets())));
    }

    /** Needs a running gateway, and a configuration with an operator's certificate. */
    void apply(
            CyxConfig config, ProcessContext context, boolean isFounding, Consumer<String> report)
            throws InterruptedException {
        RootCredentials root = RootCredentials.read(config.gateway().credentials());
        try (AdminClient admin = AdminService.local(AdminCluster.local(config, context));
                RawS3Client s3 =
                        OwnGateway.open(
                                config,
                                root,
                                ConsoleSection.localGateway(config, config.gateway().port()))) {
            var clients = new Setup.Clients(admin, s3, root.accessKey());
            run(
                    () -> {
                        var _ =
                                setup.apply(
                                        clients,
                                        false,
                                        change -> report.accept("Setup: " + change));
                        if (!config.machine()
                                .init()
                                .isEmpty()) { // Gateways read the keys from the events.
                            FoldCommits.awaitEvents(context.kafka(), AggregateKind.IDENTITY);
                        }
                    },
                    context.healthChecks(),
                    isFounding,
                    report);
        }
    }

    /** Repeats an attempt during an outage, and then lets the machine become ready. */
    static void run(
            BlockingTask attempt, HealthChecks health, boolean isFounding, Consumer<String> report)
            throws InterruptedException {
        long startNs = System.nanoTime();
        String reported = "";
        while (true) {
            try {
                attempt.run();
                break;
            } catch (IOException | RuntimeException e) {
                boolean isRejected = e instanceof AdminException known && known.status() < 500;
                if (!isRejected && System.nanoTime() - startNs < OUTAGE_MAX.toNanos()) {
                    String notice = "Setup: retrying after: " + e.getMessage();
                    if (!notice.equals(reported)) {
                        report.accept(notice);
                        reported = notice;
                    }
                    Thread.sleep(RETRY_PAUSE);
                    continue;
                }
                String failure = "the setup failed at startup: " + e.getMessage();
                if (isFounding) {
                    throw new OperatorException(failure, e);
                }
                report.accept("Warning: " + failure);
                health.setWarning(failure.replace('\n', ' ') + " (shown until a restart)", true);
                break;
            }
        }
        health.remove(HealthChecks.SETUP);
    }
}
