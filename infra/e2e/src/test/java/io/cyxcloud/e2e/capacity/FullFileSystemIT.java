package io.cyxcloud.e2e.capacity;

import static io.cyxcloud.e2e.capacity.FullCluster.assertFull;
import static io.cyxcloud.e2e.capacity.FullCluster.eventually;
import static io.cyxcloud.e2e.capacity.FullCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.EventTail;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.shardstore.engine.log.SpaceReserve;
import io.cyxcloud.testkit.cluster.SeparateRoles;
import io.cyxcloud.testkit.cluster.SeparateRoles.Layout;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;

/**
 * A whole cluster on one small file system, which fills up with objects, then nearly with a foreign
 * file, then completely. Needs root, to mount a tmpfs.
 */
@Tag("faults")
@Tag("long")
final class FullFileSystemIT {
    private static final int SIZE = 4 << 20;
    private static final int MIB = 1 << 20;

    @Test
    void theClusterServesReadsAndDeletesAndRecovers(@TempDir Path directory) throws Exception {
        Path mount = Files.createDirectory(directory.resolve("data"));
        execute("mount", "-t", "tmpfs", "-o", "size=320m", "tmpfs", mount.toString());
        try {

            Path filler = mount.resolve("filler");
            List<String> keys;
            String lockedVersion;
            try (SeparateRoles cluster = start(mount);
                    TestBucketClient objects = new TestBucketClient(cluster, "full");
                    S3AsyncClient s3 = cluster.client()) {
                objects.createBucket();
                cluster.awaitHealthy(14);
                lockedVersion = putLockedNoncurrentVersion(s3);
                keys = fillDisks(cluster, objects);
            }
            fillCompletely(filler);
            try (SeparateRoles cluster = start(mount);
                    TestBucketClient objects = new TestBucketClient(cluster, "full");
                    S3AsyncClient s3 = cluster.client()) {
                trimAfterRestart(cluster, objects, s3, keys);
                assertThat(
                                s3.getObject(
                                                b ->
                                                        b.bucket("locked")
                                                                .key("key")
                                                                .versionId(lockedVersion),
                                                AsyncResponseTransformer.toBytes())
                                        .join()
                                        .asByteArray())
                        .isEqualTo(TestBucketClient.content("locked", SIZE));
                Files.delete(filler);
                nearlyFullBroker(cluster, filler, objects, keys);
                completelyFullBroker(cluster, filler, objects, keys);
                exhaustedReserve(cluster, filler, objects, keys);
                writesResume(cluster, filler, objects);
                for (String key : keys) {
                    assertThat(objects.get(key))
                            .as(key)
                            .isEqualTo(TestBucketClient.content(key, SIZE));
                }
                assertThat(run(cluster, "verify", "--deep")).contains(": 0 differences");
            }
        } finally {
            execute("umount", "--lazy", mount.toString());
        }
    }

    /** The disks must stop filling the file system before the broker does. */
    private static SeparateRoles start(Path mount) throws Exception {
        return SeparateRoles.start(
                mount, Layout.FOUR_DATACENTERS, "disk.capacity=22MiB", "disk.freeMin=80MiB");
    }

    private static String putLockedNoncurrentVersion(S3AsyncClient s3) {
        s3.createBucket(b -> b.bucket("locked").objectLockEnabledForBucket(true)).join();
        String version =
                s3.putObject(
                                b ->
                                        b.bucket("locked")
                                                .key("key")
                                                .objectLockLegalHoldStatus(
                                                        ObjectLockLegalHoldStatus.ON),
                                AsyncRequestBody.fromBytes(
                                        TestBucketClient.content("locked", SIZE)))
                        .join()
                        .versionId();
        s3.deleteObject(b -> b.bucket("locked").key("key")).join();
        return version;
    }

    private static List<String> fillDisks(SeparateRoles cluster, TestBucketClient objects) {
        List<String> keys = FullCluster.fill(objects, "o", SIZE);
        eventually(
                "status reports full disks",
                () ->
                        assertThat(run(cluster, "status"))
                                .contains("disks are full", "trim-history"));
        assertFull(TestBucketClient.rejection(() -> objects.put("small", 10)), "disks are full");
        return keys;
    }

    private static void trimAfterRestart(
            SeparateRoles cluster, TestBucketClient objects, S3AsyncClient s3, List<String> keys) {
        String deleted = keys.getFirst();
        eventually(
                "reads after the restart",
                () ->
                        assertThat(objects.get(deleted))
                                .isEqualTo(TestBucketClient.content(deleted, SIZE)));
        String asOf = Instant.now().toString();
        Runnable readPast =
                () ->
                        s3.getObject(
                                        b ->
                                                b.bucket("full")
                                                        .key(deleted)
                                                        .overrideConfiguration(c ->
                                                                c.putHeader("x-cyx-as-of", asOf)),
                                        AsyncResponseTransformer.toBytes())
                                .join();
        readPast.run();
        while (keys.size() > 4) {
            objects.delete(keys.removeFirst());
        }
        assertFull(TestBucketClient.rejection(() -> objects.put("new", SIZE)), "full");
        assertThat(run(cluster, "trim-history", "--keep", "0s")).contains("--yes");
        readPast.run();

        assertThat(run(cluster, "trim-history", "--keep", "0s", "--yes"))
                .contains("history now starts at", "MiB freed, 0 of 14 disks full");

        assertThat(TestBucketClient.rejection(readPast).statusCode()).isEqualTo(400);
        eventually("writes after the trim", () -> objects.put("new", SIZE));
    }

    private static void nearlyFullBroker(
            SeparateRoles cluster, Path filler, TestBucketClient objects, List<String> keys)
            throws Exception {
        cluster.start("worker");
        eventually(
                "healthy, with the reserve restored",
                () -> {
                    assertThat(
                                    cluster.directory()
                                            .resolve("broker")
                                            .resolve(SpaceReserve.FILE_NAME))
                            .exists();
                    assertThat(run(cluster, "status")).contains("HEALTHY");
                });
        cluster.stop("worker");
        leaveFree(filler, 90);
        assertThat(run(cluster, "status")).contains("DEGRADED", "will be rejected");
        objects.put("small", 10);

        leaveFree(filler, 20);
        eventually(
                "writes are rejected",
                () ->
                        assertFull(
                                TestBucketClient.rejection(() -> objects.put("small", 10)),
                                "metadata log"));
        assertThat(run(cluster, "status", "--json")).containsIgnoringCase("broker_disk_low");
        assertThat(run(cluster, "doctor")).containsPattern("PROBLEM +broker disk");
        assertThat(objects.get("small")).hasSize(10);
        objects.delete(keys.removeFirst());
    }

    private static void completelyFullBroker(
            SeparateRoles cluster, Path filler, TestBucketClient objects, List<String> keys)
            throws IOException {
        fillCompletely(filler);
        String key = keys.removeFirst();
        eventually(
                "reads on a completely full disk",
                () -> {
                    restartIfHalted(cluster);
                    assertThat(objects.get(key)).isEqualTo(TestBucketClient.content(key, SIZE));
                });
        eventually(
                "deletes on a completely full disk",
                () -> {
                    restartIfHalted(cluster);
                    objects.delete(key);
                });
        assertFull(TestBucketClient.rejection(() -> objects.put("small", 10)), "metadata log");
    }

    /** Acts as the service manager. Kafka halts if a write precedes the release of the reserve. */
    private static void restartIfHalted(SeparateRoles cluster) throws Exception {
        if (!cluster.process("broker").isAlive()) {
            cluster.start("broker");
        }
    }

    /** Another program takes the released reserves too, until Kafka halts. */
    private static void exhaustedReserve(
            SeparateRoles cluster, Path filler, TestBucketClient objects, List<String> keys)
            throws Exception {
        eventually(
                "the broker halts",
                () -> {
                    fillCompletely(filler);
                    assertThat(cluster.process("broker").isAlive()).isFalse();
                });
        try (FileChannel file = FileChannel.open(filler, StandardOpenOption.WRITE)) {
            file.truncate(file.size() - 16 * MIB);
        }
        cluster.start("broker");
        String key = keys.getFirst();
        eventually(
                "the broker returns",
                () -> assertThat(objects.get(key)).isEqualTo(TestBucketClient.content(key, SIZE)));
    }

    private static void writesResume(SeparateRoles cluster, Path filler, TestBucketClient objects)
            throws IOException {
        assertFull(TestBucketClient.rejection(() -> objects.put("not-logged", 10)), "metadata log");
        Files.delete(filler);
        eventually("writes when space is back", () -> objects.put("after-recovery", SIZE));
        eventually(
                "the access log resumes",
                () ->
                        assertThat(accessLog(cluster))
                                .contains("after-recovery")
                                .doesNotContain("not-logged"));
    }

    private static String accessLog(SeparateRoles cluster) {
        KafkaAccess kafka = cluster.kafka();
        StringBuilder records = new StringBuilder();
        EventTail.readAll(kafka, Topics.ACCESS_LOG, (_, _, request) -> records.append(request));
        return records.toString();
    }

    private static void leaveFree(Path filler, int mib) throws IOException {
        try (OutputStream out = append(filler)) {
            while (Files.getFileStore(filler).getUsableSpace() > (long) mib * MIB) {
                out.write(new byte[MIB]);
            }
        }
    }

    private static void fillCompletely(Path filler) {
        assertThatThrownBy(() -> leaveFree(filler, -1)).hasMessageContaining("No space left");
    }

    private static OutputStream append(Path file) throws IOException {
        return Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static void execute(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s (needs root): %s", List.of(command), output).isZero();
    }
}
