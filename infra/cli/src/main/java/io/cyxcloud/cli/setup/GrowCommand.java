package io.cyxcloud.cli.setup;

import io.cyxcloud.admin.api.OutageWait;
import io.cyxcloud.admin.status.StatusReport;
import io.cyxcloud.backup.growth.GrowingTopics;
import io.cyxcloud.backup.growth.core.GrowthPlan;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.log.IntegrityView;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import io.cyxcloud.placement.client.StateCounts;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Adds partitions on the brokers, and follows the metadata leader as it fills them. */
@Command(
        name = "grow",
        description = "Raise the number of metadata partitions while the cluster serves.",
        footer = {
            "Reads continue, and writes wait for a few seconds near the end. It cannot be undone.",
            "The growth continues if the command is interrupted. Run it again to wait for the end."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class GrowCommand implements Callable<Integer> {
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final int POLLS_PER_FIGURE = 10;

    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "COUNT",
            description =
                    "The current count times a power of two, at most "
                            + GrowthPlan.PARTITIONS_MAX
                            + ".")
    private int count;

    @Option(names = "--yes", description = "Skip the confirmation.")
    private boolean yes;

    @Mixin private BrokerOptions broker;

    private final OutageWait outage = new OutageWait(line -> Terminal.note(spec, line));

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal.note(spec, "connecting to the cluster");
        CyxConfig config = broker.awaitCluster("topics");
        try (StateCounts metadata = ProcessContext.stateCounts(config, QUERY_TIMEOUT)) {
            start(BrokerLink.access(config.kafka()), metadata);
            follow(metadata);
            return 0;
        } catch (LogUnavailableException e) {
            throw new OperatorException(
                    e.getMessage() + ". Check 'cyxcloud status', and run this command again", e);
        }
    }

    private void start(KafkaAccess kafka, StateCounts metadata)
            throws IOException, InterruptedException {
        if (!IntegrityView.read(kafka).isIntact()) {
            throw new OperatorException("the log has lost records; run 'cyxcloud recover' first");
        }
        try (Admin admin = Admin.create(kafka.with(Map.of()))) {
            // The metadata service may not respond until the counts are equal.
            if (GrowingTopics.mismatch(admin)
                    .filter(one -> count > 0 && one.targetCount() == count)
                    .isPresent()) {
                confirm("Grow to " + count + " partitions for good");
            } else {
                check(outage.retry(metadata::layout));
            }
            GrowingTopics.growTo(admin, count);
        }
    }

    private void confirm(String question) {
        if (!yes && !Terminal.confirm(question)) {
            throw new OperatorException("nothing was changed");
        }
    }

    private void check(LayoutRow layout) {
        if (count != layout.targetCount()) {
            if (layout.phase() != GrowthPhase.STABLE) {
                throw new OperatorException(
                        "wait for the growth to %d partitions to end"
                                .formatted(layout.targetCount()));
            }
            List<Integer> targets = GrowthPlan.targets(layout.count());
            if (!targets.contains(count)) {
                throw new OperatorException(
                        "the partition count is %d, and %s"
                                .formatted(
                                        layout.count(),
                                        targets.isEmpty()
                                                ? "cannot grow further"
                                                : "can grow only to one of " + targets));
            }
            confirm("Grow from %d to %d partitions for good".formatted(layout.count(), count));
        }
    }

    private void follow(StateCounts metadata) throws IOException, InterruptedException {
        String shown = "";
        long pollCount = 0;
        LayoutRow layout = outage.retry(metadata::layout);
        while (layout.phase() != GrowthPhase.STABLE || layout.count() < count) {
            String progress =
                    StatusReport.growth(layout).orElse("waiting for the new partitions to open");
            if (!progress.equals(shown)) {
                Terminal.print(spec, progress);
                shown = progress;
                pollCount = 0;
            } else if (++pollCount % POLLS_PER_FIGURE == 0
                    && (layout.phase() == GrowthPhase.COPYING
                            || layout.phase() == GrowthPhase.PRUNING)) {
                int targetCount = layout.targetCount();
                outage.attempt(() -> metadata.grownRows(targetCount))
                        .ifPresent(
                                rows -> Terminal.print(spec, progress + ", " + rows + " so far"));
            }
            Thread.sleep(POLL_INTERVAL);
            layout = outage.retry(metadata::layout);
        }
        Terminal.print(spec, "the partition count is " + layout.count());
    }
}
