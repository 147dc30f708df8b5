package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.object.ObjectCommand.DeleteObject;
import io.cyxcloud.events.object.WriteCondition.Always;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server with three disks gets three metadata directories and a cluster secret. */
@Tag("faults")
class MetadataDisksIT {
    private static final String BUCKET = "moved";
    private static final int OBJECT_BYTES = 300_000;

    @Test
    void theLogAndTheStateMoveAndSurviveALoss(@TempDir Path directory) throws Exception {
        List<Path> ssds = MachineOptions.disksIn(directory.resolve("ssd"), 3);
        try (var server = new TestServer(directory.resolve("m1"));
                var objects = server.client(BUCKET)) {
            List<String> options = new ArrayList<>(server.loopbackOptions());
            assertThat(server.run("doctor").output())
                    .contains("no server of this user runs")
                    .doesNotContain("certificate");
            server.addDisks(3);
            server.start(options);
            server.awaitReady();
            objects.createBucket();
            objects.put("before", OBJECT_BYTES);
            server.requireNoWarnings();
            AuthorityChanges.rotateWhileWriting(server, directory, BUCKET, OBJECT_BYTES);
            server.kill();

            var theft = new DiskTheft(server, directory);
            ssds.forEach(ssd -> options.add("--metadata-dir=" + ssd));
            server.start(options);
            server.awaitReady();
            theft.prepare(objects);
            objects.put("erased", OBJECT_BYTES);
            server.awaitStatus(
                    "HEALTHY",
                    "in sync on m1-d4, m1-d5, m1-d6",
                    "any 1 disk",
                    "does not protect m1-d1"); // the run directory is beside the disks
            var _ = server.output("object", "purge", BUCKET, "erased", "--yes", "--now", "--wait");
            for (Path path : server.disks()) {
                assertThat(Disk.in(path).orElseThrow().log()).doesNotExist();
                assertThat(Disk.in(path).orElseThrow().state()).doesNotExist();
            }
            ssds.forEach(ssd -> assertThat(ssd.resolve("shards")).doesNotExist());
            assertThat(server.run("doctor").output()).contains(ssds.getFirst() + " takes ");

            assertThat(ssds.getLast().resolve("state/m1-d6")).exists();
            Files.move(ssds.getLast(), directory.resolve("lost"));
            Files.createFile(ssds.getLast());
            server.awaitStatus("DEGRADED", "disk m1-d6", "in sync on m1-d1, m1-d4, m1-d5");
            objects.put("after", OBJECT_BYTES);
            var _ = server.output("machine", "drain", "m1-d5");
            server.stop();
            theft.attempt(List.of(ssds.get(0), ssds.get(1), directory.resolve("lost")));

            List<String> recover = new ArrayList<>(List.of("recover", "--yes", "--damaged"));
            Stream.concat(server.disks().stream(), ssds.stream().limit(2))
                    .forEach(path -> recover.add(path.toString()));
            var _ = server.output(recover.toArray(String[]::new));
            server.start(options);
            server.awaitReady();
            for (String key : List.of("before", "rotated", "after")) {
                assertThat(objects.get(key)).isEqualTo(TestBucketClient.content(key, OBJECT_BYTES));
            }
        }
    }

    @Test
    void aResumeWithLossFencesAWaitingWriter(@TempDir Path directory) throws Exception {
        List<Path> ssds = MachineOptions.disksIn(directory.resolve("ssd"), 3);
        try (var server = new TestServer(directory.resolve("m1"));
                var objects = server.client(BUCKET)) {
            List<String> options = new ArrayList<>(server.loopbackOptions());
            ssds.forEach(ssd -> options.add("--metadata-dir=" + ssd));
            server.addDisks(3);
            server.start(options);
            server.awaitReady();
            objects.createBucket();
            objects.put("kept", OBJECT_BYTES);
            ConfigLoader settings = new ConfigLoader();
            server.local().configure(settings, PeerRole.OPERATOR);
            CyxConfig config = settings.load();
            try (var survivor = ProcessContext.connect(config, false, _ -> {})) {
                BucketId bucket = survivor.metadata(config).bucket(BUCKET).orElseThrow().bucket();
                var log = CommandLog.pinnedTo(survivor.backgroundLog(), survivor.recoveredMs());
                assertThat(log.partitionCount(Topics.OBJECT_COMMANDS)).isOne();
                server.awaitStatus("in sync on m1-d4, m1-d5, m1-d6");
                server.stop();
                CommandId id = new CommandId(UUID.randomUUID());
                var delete = new DeleteObject(id, bucket, "kept", new Always(), 1, null, false);
                byte[] key = RecordKeys.ofObject(bucket, "kept");

                options.removeLast();
                options.removeLast();
                List<String> resume = new ArrayList<>(options);
                resume.addAll(List.of("--resume=m1-d5,m1-d6", "--accept-loss", "--without-backup"));
                server.start(resume);
                // It crashes between the loss and the fences, and restarts without these options.
                await().atMost(TestServer.WAIT_MAX)
                        .until(() -> server.output().contains("as its only voter"));
                server.kill();
                assertThat(ssds.getFirst()).isDirectoryRecursivelyContaining("glob:**/fence-due");
                server.start(options);
                await().atMost(TestServer.WAIT_MAX)
                        .ignoreExceptions()
                        .until(() ->
                                !server.isAlive()
                                        || log.append(Topics.OBJECT_COMMANDS, 0, key, delete).get()
                                                != null);
                server.awaitReady();
            }
            objects.put("after", OBJECT_BYTES);
            assertThat(objects.get("kept"))
                    .isEqualTo(TestBucketClient.content("kept", OBJECT_BYTES));
        }
    }
}
