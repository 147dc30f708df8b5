package io.cyxcloud.infra.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.infra.archive.Archive;
import io.cyxcloud.infra.archive.ArchiveBucket;
import io.cyxcloud.infra.archive.ArchiveFolder;
import io.cyxcloud.infra.archive.CutChain;
import io.cyxcloud.infra.archive.LogExport;
import io.cyxcloud.infra.archive.LogImport;
import io.cyxcloud.infra.archive.core.Cut;
import io.cyxcloud.infra.broker.BrokerLink;
import io.cyxcloud.infra.config.CyxConfig;
import io.cyxcloud.infra.s3client.Credentials;
import io.cyxcloud.infra.s3client.S3Bucket;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Incrementally exports the log of a live cluster to a bucket.
 */
final class ExportScenario {
    private static final String BUCKET = "log-copy";

    private static final Duration STEP_MAX = Duration.ofSeconds(30);

    private final TestCluster cluster;
    private final Path folder;

    /**
 * Creates the scenario.
 * @param folder the parent of the cluster's {@code data} directory
 */
    ExportScenario(TestCluster cluster, Path folder) {
        this.cluster = cluster;
        this.folder = folder;
    }

    void run() throws IOException, InterruptedException {
        CyxConfig.Kafka kafka = cluster.roles().configuration("gateway").load().kafka();
        var root = cluster.roles().credentials();
        try (S3Bucket bucket =
                new S3Bucket(
                        cluster.endpoint(),
                        "us-east-1",
                        new Credentials(root.accessKey(), root.secret()),
                        BUCKET)) {
            bucket.create();
            Archive archive = new ArchiveBucket(bucket, "a b/");
            List<Cut> steps = new ArrayList<>();
            for (int run = 0; run < 2; run++) { // A new exporter for each run, as separate processes would have.
                try (LogExport export =
                        new LogExport(BrokerLink.access(kafka), archive, steps::add)) {
                    assertThat(export.run()).contains(steps.getLast());
                }
            }
            CutChain chain = new CutChain(archive);
            long[] read = {0};
            chain.walk(chain.lastWhole(), (_, records) -> read[0] += records.size());
            assertThat(read[0]).isPositive().isEqualTo(steps.getLast().recordsSoFar());
            assertThat(archive.create(Cut.manifest(1), new byte[1])).isFalse();
            assertThatThrownBy(() -> new LogImport(kafka, archive, _ -> {}).run())
                    .hasMessageContaining("has the state of another log")
                    .hasMessageContaining("can only be imported into new brokers");
            anExportFollows(bucket);
        }
    }

    /**
 * Runs {@code log export --follow} until it is interrupted, as by Ctrl-C.
 */
    private void anExportFollows(S3Bucket bucket) throws IOException, InterruptedException {
        StringWriter said = new StringWriter();
        String[] follow = {
            "log",
            "export",
            "--to",
            folder.resolve("followed").toString(),
            "--follow",
            "--every",
            "1",
            "--data",
            folder.resolve("data").toString()
        };
        Thread export = Thread.ofPlatform().start(() -> Commands.run(said, follow));
        try {
            await().atMost(STEP_MAX).until(() -> said.toString().contains("step 1:"));
            bucket.put("news", new byte[1]);
            await().atMost(STEP_MAX).until(() -> said.toString().contains("step 2:"));
        } finally {
            export.interrupt();
            assertThat(export.join(STEP_MAX)).as("%s", said).isTrue();
        }
        assertThat(new CutChain(new ArchiveFolder(folder.resolve("followed"))).lastWhole().number())
                .isGreaterThan(1);
    }
}
