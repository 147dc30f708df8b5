package io.cyxcloud.server.metrics;

import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.query.QueryListener;
import io.cyxcloud.placement.server.PartitionProgress;
import io.cyxcloud.placement.server.PlacementService;
import io.cyxcloud.runtime.metrics.MeterFamily;
import io.cyxcloud.runtime.metrics.MeterGroup;
import io.cyxcloud.runtime.metrics.Metric;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Records a metadata instance's query latency and the progress of its folds. */
public final class PlacementMeters implements QueryListener {
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(1);

    private record QueryLabels(Class<?> query, Outcome outcome) {}

    private final MeterFamily<QueryLabels, Timer> queries;

    public PlacementMeters(MeterGroup group) {
        this.queries =
                new MeterFamily<>(labels ->
                        group.timer(
                                Metric.METADATA_QUERIES,
                                labels.query.getSimpleName(),
                                labels.outcome));
    }

    /**
     * Registers the offset and lag of each partition of a running instance. Close the group before
     * the instance.
     */
    public static void watch(MeterGroup group, PlacementService service) {
        MultiGauge applied = group.multiGauge(Metric.METADATA_APPLIED_OFFSET);
        MultiGauge lag = group.multiGauge(Metric.METADATA_LAG_RECORDS);
        group.beforeScrape(() -> {
            List<PartitionProgress> progress = service.progress(PROGRESS_TIMEOUT);
            applied.register(
                    progress.stream()
                            .map(partition ->
                                    MultiGauge.Row.of(tags(partition), partition.appliedOffset()))
                            .toList(),
                    true);
            lag.register(
                    progress.stream()
                            .map(partition ->
                                    MultiGauge.Row.of(tags(partition), partition.lagRecords()))
                            .toList(),
                    true);
        });
    }

    @Override
    public void onQueryCompleted(
            Class<? extends MetadataQuery> query, Outcome outcome, long durationNs) {
        queries.of(new QueryLabels(query, outcome)).record(durationNs, TimeUnit.NANOSECONDS);
    }

    private static Tags tags(PartitionProgress partition) {
        return Metric.METADATA_LAG_RECORDS.tags(partition.table(), partition.partition());
    }
}
