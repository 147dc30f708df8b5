package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.infra.trace.Collector;
import io.cyxcloud.infra.trace.Collector.Told;
import io.opentelemetry.proto.trace.v1.Span;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Checks that each request has one trace with spans from the gateway, metadata and the nodes.
 */
final class TraceScenario {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final String KEY = "traced";
    private static final int ONE_CHUNK = 100_000;
    private static final int DATA_SHARDS = 10;
    private static final int SHARDS = 14;

    private final Collector collector;
    private final S3AsyncClient s3;
    private final String bucket;

    TraceScenario(Collector collector, S3AsyncClient s3, String bucket) {
        this.collector = collector;
        this.s3 = s3;
        this.bucket = bucket;
    }

    void run() {
        String put =
                s3.putObject(
                                b -> b.bucket(bucket).key(KEY),
                                AsyncRequestBody.fromBytes(new byte[ONE_CHUNK]))
                        .join()
                        .responseMetadata()
                        .requestId();
        String get =
                s3.getObject(b -> b.bucket(bucket).key(KEY), AsyncResponseTransformer.toBytes())
                        .join()
                        .response()
                        .responseMetadata()
                        .requestId();
        Awaitility.await()
                .atMost(SOON)
                .untilAsserted(() -> {
                    assertTrace(put, "put_object", "FindObjectOutcome", "shard put", SHARDS);
                    assertTrace(get, "get_object", "FindObject", "shard get", DATA_SHARDS);
                });
    }

    private void assertTrace(
            String requestId, String operation, String question, String shard, int nodesMin) {
        List<Told> requests =
                collector.spans().stream()
                        .filter(told -> told.attribute("cyx.request").equals(requestId))
                        .toList();
        assertThat(requests)
                .singleElement()
                .returns("gateway", Told::role)
                .returns(operation, Told::name);
        Span request = requests.getFirst().span();
        List<Told> below =
                collector.spans().stream()
                        .filter(told -> told.span().getTraceId().equals(request.getTraceId()))
                        .filter(told -> !told.span().getParentSpanId().isEmpty())
                        .toList();
        assertThat(below)
                .allMatch(told -> told.span().getParentSpanId().equals(request.getSpanId()));
        assertThat(below)
                .filteredOn(told -> told.role().equals("metadata"))
                .extracting(Told::name)
                .contains(question);
        assertThat(below)
                .filteredOn(told -> told.role().equals("node"))
                .allMatch(told -> told.name().equals(shard))
                .extracting(told -> told.attribute("cyx.node"))
                .hasSizeGreaterThanOrEqualTo(nodesMin)
                .doesNotHaveDuplicates();
    }
}
