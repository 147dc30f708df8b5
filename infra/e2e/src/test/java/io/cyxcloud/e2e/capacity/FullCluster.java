package io.cyxcloud.e2e.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Steps that the tests of full disks share. */
final class FullCluster {
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(90);

    private FullCluster() {}

    /** Writes objects until the cluster rejects one. Returns their keys. */
    static List<String> fill(TestBucketClient objects, String prefix, int sizeBytes) {
        List<String> keys = new ArrayList<>();
        S3Exception rejection =
                TestBucketClient.rejection(() -> {
                    while (keys.size() < 1_000) {
                        objects.put(prefix + keys.size(), sizeBytes);
                        keys.add(prefix + keys.size());
                    }
                });
        assertFull(rejection, "cyxcloud trim-history");
        return keys;
    }

    static void assertFull(S3Exception rejection, String text) {
        assertThat(rejection.statusCode()).as("%s", rejection).isEqualTo(507);
        assertThat(rejection.awsErrorDetails().errorCode()).isEqualTo("InsufficientStorage");
        assertThat(rejection.awsErrorDetails().errorMessage()).contains(text);
    }

    /** Runs an operator's command, and returns its output whatever its exit status. */
    static String run(TestCluster cluster, String... arguments) {
        StringWriter output = new StringWriter();
        var _ =
                Commands.run(
                        output,
                        Stream.concat(Stream.of(arguments), Stream.of(cluster.option()))
                                .toArray(String[]::new));
        return output.toString();
    }

    /** Retries until the step neither fails an assertion nor gets an S3 error. */
    static void eventually(String description, ThrowingRunnable step) {
        Awaitility.await(description)
                .atMost(RECOVERY_MAX)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreException(CompletionException.class)
                .untilAsserted(step);
    }
}
