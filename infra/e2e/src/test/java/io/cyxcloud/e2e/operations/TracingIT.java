package io.cyxcloud.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.FakeOtlpCollector;
import io.cyxcloud.testkit.cluster.FakeOtlpCollector.ReceivedSpan;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.opentelemetry.proto.trace.v1.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Checks that each request has one trace with spans from the gateway, metadata and the disks. */
@ExtendWith(SharedCluster.class)
class TracingIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String KEY = "traced";
    private static final int ONE_CHUNK = 100_000;
    private static final int DATA_SHARDS = 10;
    private static final int SHARDS = 14;

    private final FakeOtlpCollector collector;
    private final S3AsyncClient s3;
    private final String bucket;

    TracingIT(TestBucketClient objects, FakeOtlpCollector collector) {
        this.collector = collector;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void tracesRequestThroughAllRoles() {
        String put =
                s3.putObject(
                                b -> b.bucket(bucket).key(KEY),
                                AsyncRequestBody.fromBytes(new byte[ONE_CHUNK]))
                        .join()
                        .responseMetadata()
                        .requestId();
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertTrace(put, "put_object", "FindObjectOutcome", "shard put", SHARDS));

        // A GET that meets a slow or missing shard reads the disks twice, so try several.
        List<String> gets = new ArrayList<>();
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    gets.add(sendGet());
                    assertThat(gets)
                            .anySatisfy(get ->
                                    assertTrace(
                                            get,
                                            "get_object",
                                            "FindObject",
                                            "shard get",
                                            DATA_SHARDS));
                });
    }

    /** Returns the request id. */
    private String sendGet() {
        return s3.getObject(b -> b.bucket(bucket).key(KEY), AsyncResponseTransformer.toBytes())
                .join()
                .response()
                .responseMetadata()
                .requestId();
    }

    private void assertTrace(
            String requestId,
            String operation,
            String metadataSpan,
            String shardSpan,
            int disksMin) {
        List<ReceivedSpan> requests =
                collector.spans().stream()
                        .filter(exported -> exported.attribute("cyx.request").equals(requestId))
                        .toList();
        assertThat(requests)
                .singleElement()
                .returns("gateway", ReceivedSpan::role)
                .returns(operation, ReceivedSpan::name);
        Span request = requests.getFirst().span();
        List<ReceivedSpan> children =
                collector.spans().stream()
                        .filter(exported ->
                                exported.span().getTraceId().equals(request.getTraceId()))
                        .filter(exported -> !exported.span().getParentSpanId().isEmpty())
                        .toList();
        assertThat(children)
                .allMatch(
                        exported -> exported.span().getParentSpanId().equals(request.getSpanId()));
        assertThat(children)
                .filteredOn(exported -> exported.role().equals("metadata"))
                .extracting(ReceivedSpan::name)
                .contains(metadataSpan);
        assertThat(children)
                .filteredOn(exported -> exported.role().equals("disk"))
                .allMatch(exported -> exported.name().equals(shardSpan))
                .extracting(exported -> exported.attribute("cyx.disk"))
                .hasSizeGreaterThanOrEqualTo(disksMin)
                .doesNotHaveDuplicates();
    }
}
