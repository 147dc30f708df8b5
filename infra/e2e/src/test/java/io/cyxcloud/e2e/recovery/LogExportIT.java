package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.DirectoryBackupStore;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.tools.archive.BucketBackupStore;
import io.cyxcloud.tools.archive.ExportSession;
import io.cyxcloud.tools.restore.LogRestore;
import io.cyxcloud.tools.restore.RestorePlan;
import io.cyxcloud.tools.restore.RestorePlanner;
import io.cyxcloud.tools.transfer.S3Bucket;
import io.cyxcloud.tools.transfer.S3Endpoint;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Incrementally exports the log of a live cluster to a bucket. */
@ExtendWith(SharedCluster.class)
class LogExportIT {
    private static final String BUCKET = "log-copy";
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;
    private final TestCluster cluster;

    LogExportIT(TestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void exportsLogToBucketAndDirectory() throws IOException, InterruptedException {
        CyxConfig.Kafka kafka = cluster.configuration(PeerRole.OPERATOR).load().kafka();
        var root = cluster.root();
        try (S3Bucket bucket =
                new S3Bucket(
                        cluster.endpoint(),
                        "us-east-1",
                        S3Endpoint.keyPair(root.accessKey(), root.secret()),
                        BUCKET)) {
            bucket.create();
            BackupStore archive = new BucketBackupStore(bucket, "a b/");
            List<StepManifest> steps = new ArrayList<>();
            BackupStore unused = new DirectoryBackupStore(directory.resolve("no checkpoints"));
            for (int run = 0; run < 2; run++) {
                // A new session for each run, as separate processes would have.
                try (ExportSession export =
                        new ExportSession(cluster.kafka(), unused, archive, steps::add, _ -> {})) {
                    assertThat(export.run(false)).contains(steps.getLast());
                }
            }
            RestorePlan plan = RestorePlanner.choose(archive, null, _ -> {});
            long[] read = {0};
            plan.readRecords(_ -> read[0]++);
            assertThat(read[0]).isPositive().isEqualTo(steps.getLast().recordsSoFar());
            assertThat(
                            plan.backup()
                                    .files()
                                    .create("steps/" + StepManifest.manifestName(1), new byte[1]))
                    .isFalse();
            assertThatThrownBy(() -> new LogRestore(kafka, _ -> {}).run(archive))
                    .hasMessageContaining("has the state of another log")
                    .hasMessageContaining("can only be restored into new brokers");
            checkFollowMode(bucket);
        }
    }

    /** Runs {@code log export --follow} until it is interrupted, as by Ctrl-C. */
    private void checkFollowMode(S3Bucket bucket) throws IOException, InterruptedException {
        StringWriter output = new StringWriter();
        String[] follow = {
            "log",
            "export",
            "--to",
            directory.resolve("followed").toString(),
            "--follow",
            "--every",
            "1",
            "--data",
            cluster.directory().toString()
        };
        Thread export = Thread.ofPlatform().start(() -> Commands.run(output, follow));
        try {
            await().atMost(STEP_TIMEOUT).until(() -> completeStepCount(output) >= 1);
            bucket.put("written", new byte[1]);
            await().atMost(STEP_TIMEOUT).until(() -> completeStepCount(output) >= 2);
        } finally {
            export.interrupt();
            assertThat(export.join(STEP_TIMEOUT)).as("%s", output).isTrue();
        }
        BackupStore followed = new DirectoryBackupStore(directory.resolve("followed"));
        assertThat(RestorePlanner.choose(followed, null, _ -> {}).steps()).hasSizeGreaterThan(1);
    }

    /** The log of earlier tests may need several steps, and only the last can be restored. */
    private static long completeStepCount(StringWriter output) {
        return output.toString().lines().filter(line -> line.contains("complete as of")).count();
    }
}
