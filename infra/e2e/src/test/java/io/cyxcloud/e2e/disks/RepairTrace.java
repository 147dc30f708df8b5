package io.cyxcloud.e2e.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.repair.RepairEvent.ShardRelocated;
import io.cyxcloud.testkit.cluster.FakeOtlpCollector;
import io.cyxcloud.testkit.cluster.FakeOtlpCollector.ReceivedSpan;
import io.opentelemetry.proto.trace.v1.Span;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/**
 * Checks that a repair has one trace, from the decision through the agent to metadata and the
 * disks.
 */
final class RepairTrace {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int DATA_SHARDS = 2;

    private final FakeOtlpCollector collector;

    RepairTrace(FakeOtlpCollector collector) {
        this.collector = collector;
    }

    /**
     * Waits for the trace of a repair.
     *
     * @param rebuilt a shard that was rebuilt from other shards
     */
    void await(ShardRelocated rebuilt) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(collector.spans())
                                .filteredOn(exported -> exported.role().equals("repair"))
                                .filteredOn(exported -> isAboutChunk(rebuilt, exported))
                                .anySatisfy(exported -> assertTrace(exported.span(), rebuilt)));
    }

    private static boolean isAboutChunk(ShardRelocated rebuilt, ReceivedSpan exported) {
        return exported.attribute("cyx.chunk").equals(rebuilt.shard().chunk().toString());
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
        List<ReceivedSpan> children =
                collector.spans().stream()
                        .filter(exported ->
                                exported.span().getParentSpanId().equals(repair.getSpanId()))
                        .toList();
        assertThat(children)
                .allMatch(exported -> exported.span().getTraceId().equals(repair.getTraceId()))
                .anyMatch(exported -> exported.role().equals("metadata"));
        assertThat(children)
                .filteredOn(exported -> exported.name().equals("shard get"))
                .extracting(exported -> exported.attribute("cyx.disk"))
                .hasSizeGreaterThanOrEqualTo(DATA_SHARDS);
        assertThat(children)
                .filteredOn(exported -> exported.name().equals("shard put"))
                .extracting(exported -> exported.attribute("cyx.disk"))
                .contains(rebuilt.to().value());
    }
}
