package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.infra.trace.Collector;
import io.cyxcloud.infra.trace.Collector.Told;
import io.opentelemetry.proto.trace.v1.Span;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Checks that a repair has one trace, from the decision through the agent to metadata and the nodes.
 */
final class RepairTrace {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final int DATA_SHARDS = 10;

    private final Collector collector;

    RepairTrace(Collector collector) {
        this.collector = collector;
    }

    /**
 * Waits for the trace of a repair.
 * @param rebuilt a shard that was rebuilt from other shards
 */
    void await(ShardRelocated rebuilt) {
        Awaitility.await()
                .atMost(SOON)
                .untilAsserted(() ->
                        assertThat(collector.spans())
                                .filteredOn(told -> told.role().equals("repair"))
                                .filteredOn(told -> isOf(rebuilt, told))
                                .anySatisfy(told -> assertTrace(told.span(), rebuilt)));
    }

    private static boolean isOf(ShardRelocated rebuilt, Told told) {
        return told.attribute("cyx.chunk").equals(rebuilt.shard().chunk().toString());
    }

    private void assertTrace(Span repair, ShardRelocated rebuilt) {
        assertThat(repair.getEventsList())
                .singleElement()
                .satisfies(taken -> {
                    assertThat(taken.getName()).isEqualTo("taken");
                    assertThat(taken.getTimeUnixNano())
                            .as("after the decision")
                            .isGreaterThanOrEqualTo(repair.getStartTimeUnixNano());
                });
        List<Told> below =
                collector.spans().stream()
                        .filter(told -> told.span().getParentSpanId().equals(repair.getSpanId()))
                        .toList();
        assertThat(below)
                .allMatch(told -> told.span().getTraceId().equals(repair.getTraceId()))
                .anyMatch(told -> told.role().equals("metadata"));
        assertThat(below)
                .filteredOn(told -> told.name().equals("shard get"))
                .extracting(told -> told.attribute("cyx.node"))
                .hasSizeGreaterThanOrEqualTo(DATA_SHARDS);
        assertThat(below)
                .filteredOn(told -> told.name().equals("shard put"))
                .extracting(told -> told.attribute("cyx.node"))
                .contains(rebuilt.to().value());
    }
}
