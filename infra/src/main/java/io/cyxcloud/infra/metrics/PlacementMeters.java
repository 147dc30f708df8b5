package io.cyxcloud.infra.metrics;

import io.cyxcloud.events.query.MetadataQuery;
import io.cyxcloud.placement.PartitionProgress;
import io.cyxcloud.placement.PlacementService;
import io.cyxcloud.placement.query.QueryListener;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Records a metadata instance's query latency and the progress of its folds.
 */
public final class PlacementMeters implements QueryListener {
    private static final Duration PROGRESS_MAX = Duration.ofSeconds(1);

    private record Answered(Class<?> question, Outcome outcome) {}

    private final Family<Answered, Timer> queries;

    public PlacementMeters(MeterGroup group) {
        this.queries =
                new Family<>(answered ->
                        group.timer(
                                "cyxcloud.metadata.queries",
                                "Metadata query latency, including the wait for the fold to catch up with the log",
                                Tags.of(
                                        "question",
                                        answered.question.getSimpleName(),
                                        "outcome",
                                        MeterGroup.text(answered.outcome))));
    }

    /**
 * Registers the offset and lag of each partition of a running instance. Close the group before the instance.
 */
    public static void watch(MeterGroup group, PlacementService service) {
        MultiGauge applied =
                group.table(
                        "cyxcloud.metadata.applied.offset",
                        "Last applied offset of each partition that this instance serves");
        MultiGauge behind =
                group.table(
                        "cyxcloud.metadata.behind.records",
                        "Records in the log that the partition has not yet applied");
        group.beforeScrape(() -> {
            List<PartitionProgress> progress = service.progress(PROGRESS_MAX);
            applied.register(
                    progress.stream()
                            .map(one -> MultiGauge.Row.of(tags(one), one.appliedOffset()))
                            .toList(),
                    true);
            behind.register(
                    progress.stream()
                            .map(one -> MultiGauge.Row.of(tags(one), one.behindCount()))
                            .toList(),
                    true);
        });
    }

    @Override
    public void answered(
            Class<? extends MetadataQuery> question, Outcome outcome, long durationNs) {
        queries.of(new Answered(question, outcome)).record(durationNs, TimeUnit.NANOSECONDS);
    }

    private static Tags tags(PartitionProgress one) {
        return Tags.of(
                "table",
                MeterGroup.text(one.table()),
                "partition",
                String.valueOf(one.partition()));
    }
}
