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

/** Tests {@code cyxcloud bucket rewind}. */
@ExtendWith(SharedCluster.class)
class RewindIT {
    private final TestCluster cluster;
    private final TestBucketClient objects;
    private final S3AsyncClient s3;
    private final String bucket;

    RewindIT(TestCluster cluster, TestBucketClient objects) {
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
        objects.put("rewound/small", small);
        objects.put("rewound/large", large);
        objects.put("rewound/same", same);
        Instant then = Instant.now();
        Awaitility.await().until(() -> Instant.now().isAfter(then.plusMillis(5)));
        objects.put("rewound/small", content(6_000));
        s3.deleteObject(b -> b.bucket(bucket).key("rewound/large")).join();
        objects.put("rewound/added", content(100_000));
        objects.put("rewound/same", same);
        List<String> before = objects.keys("");

        assertThat(rewind(0, then, "--dry-run"))
                .containsExactly(
                        "delete rewound/added",
                        "restore rewound/large",
                        "replace rewound/small",
                        "4 keys scanned: 3 changes planned, 0 made, 0 overtaken by writes, 0"
                                + " impossible");
        assertThat(objects.keys("")).isEqualTo(before);
        assertThat(rewind(0, then, "--json"))
                .contains("{\"key\":\"rewound/large\",\"action\":\"restore\",\"outcome\":\"made\"}")
                .hasSize(4);
        assertThat(objects.keys("rewound/"))
                .containsExactly("rewound/large", "rewound/same", "rewound/small");
        assertThat(objects.get("rewound/small")).isEqualTo(small);
        assertThat(objects.get("rewound/large")).isEqualTo(large);
        assertThat(objects.get("rewound/same")).isEqualTo(same);
        assertThat(rewind(0, then))
                .containsExactly(
                        "3 keys scanned: 0 changes planned, 0 made, 0 overtaken by writes, 0"
                                + " impossible");
        assertThat(rewind(1, Instant.parse("2020-01-01T00:00:00Z")))
                .last()
                .asString()
                .contains("the bucket " + bucket + " was created after the requested time");
    }

    /** Runs {@code bucket rewind} and returns its output lines, or its error lines if it fails. */
    private List<String> rewind(int exitCode, Instant to, String... options) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = CyxCloud.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "bucket",
                                "rewind",
                                bucket,
                                "--to",
                                to.toString(),
                                "--prefix",
                                "rewound/",
                                "--data",
                                cluster.directory().toString()));
        arguments.addAll(List.of(options));
        assertThat(line.execute(arguments.toArray(String[]::new)))
                .as("%s%s", out, err)
                .isEqualTo(exitCode);
        return (exitCode == 0 ? out : err).toString().lines().toList();
    }
}
