package io.cyxcloud.e2e.operations;

import static io.cyxcloud.e2e.support.GatewayMetricsProbe.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.admin.replication.ReplicationApi;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.metrics.DeployedQuery;
import io.cyxcloud.runtime.metrics.Exposition;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Checks that requests are counted, that the process reports ready, and that every metric used by
 * dashboards and alerts is exported.
 */
@ExtendWith(SharedCluster.class)
class MetricsIT {
    private static final int SIZE = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final KafkaAccess kafka;
    private final MachineCluster cluster;
    private final S3AsyncClient s3;
    private final String bucket;
    private final String address;

    MetricsIT(MachineCluster cluster, TestBucketClient objects) throws IOException {
        this.kafka = cluster.kafka();
        this.cluster = cluster;
        this.s3 = objects.client();
        this.bucket = objects.name();
        this.address = cluster.metricsAddress();
    }

    @Test
    void countsRequestsAndExportsEveryDeployedMetric() throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient();
                AdminSession root = AdminSession.open(cluster)) {
            replicate(root);
            long startSeconds = Instant.now().getEpochSecond();
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(get(client, "readyz").body()).isEqualTo("ready\n"));
            assertThat(get(client, "healthz").statusCode()).isEqualTo(200);
            String before = get(client, "metrics").body();
            String requestId =
                    s3.putObject(
                                    b -> b.bucket(bucket).key("counted"),
                                    AsyncRequestBody.fromBytes(new byte[SIZE]))
                            .join()
                            .responseMetadata()
                            .requestId();
            s3.getObject(b -> b.bucket(bucket).key("counted"), AsyncResponseTransformer.toBytes())
                    .join();
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        String after = get(client, "metrics").body();
                        for (String operation : new String[] {"put_object", "get_object"}) {
                            String count =
                                    "cyxcloud_s3_requests_seconds_count{operation=\"%s\",outcome=\"done\"}"
                                            .formatted(operation);
                            assertThat(value(after, count)).isGreaterThan(value(before, count));
                        }
                        for (String bytes : new String[] {"received", "sent"}) {
                            String total = "cyxcloud_s3_%s_bytes_total".formatted(bytes);
                            assertThat(value(after, total) - value(before, total))
                                    .isGreaterThanOrEqualTo(SIZE);
                        }
                        assertThat(value(after, "cyxcloud_cluster_disks{health=\"healthy\"}"))
                                .isEqualTo(14);
                        assertThat(
                                        value(
                                                after,
                                                "cyxcloud_metadata_applied_offset{partition=\"0\",table=\"buckets\"}"))
                                .isNotNegative();
                        assertThat(
                                        value(
                                                after,
                                                "cyxcloud_replication_recovery_point_seconds{bucket=\"%s\"}"
                                                        .formatted(bucket)))
                                .isGreaterThanOrEqualTo((double) startSeconds);
                        Exposition exposition = Exposition.parse(after);
                        assertThat(DeployedQuery.all())
                                .flatExtracting(query -> query.unknownNames(exposition))
                                .isEmpty();
                    });
            awaitRecord(requestId);
            root.admin().call(ReplicationApi.REMOVE, new ReplicationApi.TargetName(bucket));
        }
    }

    private void replicate(AdminSession root) throws IOException, InterruptedException {
        root.put(bucket + "-to", "", "");
        root.setVersioning(bucket, "Enabled");
        root.setVersioning(bucket + "-to", "Enabled");
        root.admin()
                .call(
                        ReplicationApi.ADD,
                        new ReplicationApi.AddTarget(bucket, root.store(), bucket + "-to", false));
    }

    /** Waits for the access log record with the request id that the client received. */
    private void awaitRecord(String requestId) {
        List<AccessRecord> found = new ArrayList<>();
        EventTail<AccessRecord> tail =
                new EventTail<>(kafka, Topics.ACCESS_LOG, EventTail.From.BEGINNING);
        try {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        tail.drain((_, _, request) -> {
                            if (request.requestId().equals(requestId)) {
                                found.add(request);
                            }
                        });
                        assertThat(found).hasSize(1);
                    });
        } finally {
            tail.closeIdle();
        }
        AccessRecord put = found.getFirst();
        assertThat(put.operation()).isEqualTo("put_object");
        assertThat(put.bucket()).isEqualTo(bucket);
        assertThat(put.key()).isEqualTo("counted");
        assertThat(put.status()).isEqualTo(200);
        assertThat(put.requester()).isEqualTo("cyxcloud-root");
        assertThat(put.bytesIn()).isGreaterThanOrEqualTo(SIZE);
    }

    private HttpResponse<String> get(HttpClient client, String path)
            throws IOException, InterruptedException {
        return client.send(
                HttpRequest.newBuilder(URI.create("http://" + address + "/" + path)).build(),
                BodyHandlers.ofString());
    }
}
