package io.cyxcloud.e2e.history;

import static io.cyxcloud.testkit.cluster.TestBucketClient.content;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.cli.CyxCloud;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import picocli.CommandLine;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Tests {@code cyxcloud bucket restore}. */
@ExtendWith(SharedCluster.class)
class BucketRestoreIT {
    private final TestCluster cluster;
    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;

    BucketRestoreIT(TestCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.objects = objects;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    /** Runs a dry run and then the restore, and checks that repeating it changes nothing. */
    @Test
    void restoresBucketToPointInTime() {
        byte[] small = content(5_000);
        byte[] large = content(5_000_000);
        byte[] same = content(70_000);
        objects.put("past/small", small);
        objects.put("past/large", large);
        objects.put("past/same", same);
        Instant then = Instant.now();
        Awaitility.await().until(() -> Instant.now().isAfter(then.plusMillis(5)));
        objects.put("past/small", content(6_000));
        s3.deleteObject(b -> b.bucket(bucket).key("past/large")).join();
        objects.put("past/added", content(100_000));
        objects.put("past/same", same);
        List<String> before = objects.keys("");

        assertThat(restore(0, then, "--dry-run"))
                .containsExactly(
                        "delete past/added",
                        "restore past/large",
                        "replace past/small",
                        "4 keys scanned: 3 changes planned, 0 overtaken by writes, 0 impossible");
        assertThat(objects.keys("")).isEqualTo(before);
        assertThat(restore(0, then, "--json"))
                .contains("{\"key\":\"past/large\",\"action\":\"restore\",\"outcome\":\"made\"}")
                .hasSize(4);
        assertThat(objects.keys("past/")).containsExactly("past/large", "past/same", "past/small");
        assertThat(objects.get("past/small")).isEqualTo(small);
        assertThat(objects.get("past/large")).isEqualTo(large);
        assertThat(objects.get("past/same")).isEqualTo(same);
        assertThat(restore(0, then))
                .containsExactly(
                        "3 keys scanned: 0 changes made, 0 overtaken by writes, 0 impossible");
        assertThat(restore(1, Instant.parse("2020-01-01T00:00:00Z")))
                .last()
                .asString()
                .contains("the bucket " + bucket + " was created after the requested time");
    }

    /** Runs {@code bucket restore} and returns its output lines, or its error lines if it fails. */
    private List<String> restore(int exitCode, Instant to, String... options) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "bucket",
                                "restore",
                                bucket,
                                "--to",
                                to.toString(),
                                "--prefix",
                                "past/",
                                "--data",
                                cluster.directory().toString()));
        arguments.addAll(List.of(options));
        assertThat(line.execute(arguments.toArray(String[]::new)))
                .as("%s%s", out, err)
                .isEqualTo(exitCode);
        return (exitCode == 0 ? out : err).toString().lines().toList();
    }
}
