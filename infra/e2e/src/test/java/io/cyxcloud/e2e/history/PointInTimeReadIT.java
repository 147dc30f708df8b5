package io.cyxcloud.e2e.history;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand.CommitObject;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Tests reads and listings as of a past time or log position. */
@ExtendWith(SharedCluster.class)
class PointInTimeReadIT {
    private final TestCluster cluster;
    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;

    PointInTimeReadIT(TestCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.objects = objects;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    /** Reads past versions of both an inline object and a sharded object. */
    @Test
    void servesPointInTimeReads() {
        byte[] small = content(5_000);
        byte[] large = content(300_000);
        objects.put("asof/small", small);
        objects.put("asof/large", large);
        Instant then = Instant.now();
        Awaitility.await().until(() -> Instant.now().isAfter(then.plusMillis(5)));
        objects.put("asof/small", content(6_000));
        s3.deleteObject(b -> b.bucket(bucket).key("asof/large")).join();
        objects.put("asof/later", content(10));
        assertThat(getAsOf("asof/small", then.toString())).isEqualTo(small);
        assertThat(getAsOf("asof/large", "" + then.toEpochMilli())).isEqualTo(large);
        assertThat(objects.get("asof/small")).hasSize(6_000);
        assertThat(objects.keys("asof/")).containsExactly("asof/later", "asof/small");
        assertThat(
                        s3
                                .listObjectsV2(b ->
                                        b.bucket(bucket)
                                                .prefix("asof/")
                                                .overrideConfiguration(asOf(then.toString())))
                                .join()
                                .contents()
                                .stream()
                                .map(S3Object::key))
                .containsExactly("asof/large", "asof/small");
        LogPosition commit = commitOf("asof/large");
        assertThat(getAsOf("asof/large", commit.partition() + "@" + commit.offset()))
                .isEqualTo(large);
        for (String time :
                List.of(
                        "yesterday",
                        "2020-01-01T00:00:00Z",
                        "2120-01-01T00:00:00Z",
                        commit.partition() + "@1000000000",
                        "1000000@0")) {
            assertThatThrownBy(() -> getAsOf("asof/small", time))
                    .as(time)
                    .hasCauseInstanceOf(S3Exception.class)
                    .cause()
                    .extracting(e -> ((S3Exception) e).awsErrorDetails().errorCode())
                    .isEqualTo("InvalidArgument");
        }
    }

    /** Returns the log position of the last commit of a key that no other test uses. */
    private LogPosition commitOf(String key) {
        LogPosition[] at = {null};
        EventTail.readAll(
                cluster.kafka(),
                Topics.OBJECT_COMMANDS,
                (position, _, command) -> {
                    if (command instanceof CommitObject commit && commit.key().equals(key)) {
                        at[0] = position;
                    }
                });
        return Optional.ofNullable(at[0]).orElseThrow();
    }

    private byte[] getAsOf(String key, String time) {
        return s3.getObject(
                        b -> b.bucket(bucket).key(key).overrideConfiguration(asOf(time)),
                        AsyncResponseTransformer.toBytes())
                .join()
                .asByteArrayUnsafe();
    }

    private static Consumer<AwsRequestOverrideConfiguration.Builder> asOf(String time) {
        return request -> request.putHeader("x-cyx-as-of", time);
    }
}
