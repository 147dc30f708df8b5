package io.cyxcloud.e2e.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.DirectoryBackupStore;
import io.cyxcloud.server.backup.LogExport;
import io.cyxcloud.server.backup.ManifestChain;
import io.cyxcloud.server.backup.core.StepManifest;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.tools.archive.BucketBackupStore;
import io.cyxcloud.tools.archive.LogImport;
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
        CyxConfig.Kafka kafka = cluster.roles().operatorConfig().load().kafka();
        var root = cluster.roles().credentials();
        try (S3Bucket bucket =
                new S3Bucket(
                        cluster.endpoint(),
                        "us-east-1",
                        S3Endpoint.keyPair(root.accessKey(), root.secret()),
                        BUCKET)) {
            bucket.create();
            BackupStore archive = new BucketBackupStore(bucket, "a b/");
            List<StepManifest> steps = new ArrayList<>();
            for (int run = 0; run < 2; run++) {
                // A new exporter for each run, as separate processes would have.
                try (LogExport export =
                        new LogExport(BrokerLink.access(kafka), archive, steps::add)) {
                    assertThat(export.run()).contains(steps.getLast());
                }
            }
            ManifestChain chain = new ManifestChain(archive);
            long[] read = {0};
            chain.scan(chain.lastConsistent(), (_, records) -> read[0] += records.size());
            assertThat(read[0]).isPositive().isEqualTo(steps.getLast().recordsSoFar());
            assertThat(archive.create(StepManifest.manifestName(1), new byte[1])).isFalse();
            assertThatThrownBy(() -> new LogImport(kafka, archive, _ -> {}).run())
                    .hasMessageContaining("has the state of another log")
                    .hasMessageContaining("can only be imported into new brokers");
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
            await().atMost(STEP_TIMEOUT).until(() -> output.toString().contains("step 1:"));
            bucket.put("written", new byte[1]);
            await().atMost(STEP_TIMEOUT).until(() -> output.toString().contains("step 2:"));
        } finally {
            export.interrupt();
            assertThat(export.join(STEP_TIMEOUT)).as("%s", output).isTrue();
        }
        assertThat(
                        new ManifestChain(new DirectoryBackupStore(directory.resolve("followed")))
                                .lastConsistent()
                                .number())
                .isGreaterThan(1);
    }
}
