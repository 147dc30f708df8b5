package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unlike a frozen file system, a mount that hangs also blocks reads, stat and statvfs. */
@Tag("faults")
class HungMountIT {
    private static final int OBJECT_BYTES = 200_000;

    @Test
    void servesWithoutTheDiskOfItsStateAndOfALogReplica(@TempDir Path directory) throws Exception {
        try (var server = new TestServer(directory)) {
            server.addDisks(3);
            Path disk = server.disks().getLast();
            Path backing = Files.createDirectory(directory.resolve("backing"));
            Process daemon =
                    new ProcessBuilder(
                                    "bindfs",
                                    "-f",
                                    "--multithreaded",
                                    backing.toString(),
                                    disk.toString())
                            .inheritIO()
                            .start();
            try (TestBucketClient s3 = server.client("bucket")) {
                await().atMost(TestServer.WAIT_MAX)
                        .until(() -> Files.getFileStore(disk).type().startsWith("fuse"));
                server.start(server.loopbackOptions());
                server.awaitReady();
                s3.createBucket();
                s3.put("before", OBJECT_BYTES);
                server.awaitStatus("HEALTHY");
                assertThat(backing.resolve("state")).isDirectory();
                assertThat(backing.resolve("log")).isDirectory();

                Shell.signal("STOP", daemon.toHandle());
                server.awaitStatus("m1-d3 at " + disk + " is out of service");
                s3.put("during", OBJECT_BYTES);
                assertThat(s3.get("before"))
                        .isEqualTo(TestBucketClient.content("before", OBJECT_BYTES));

                Shell.signal("CONT", daemon.toHandle());
                server.awaitStatus("HEALTHY");
                assertThat(s3.get("during"))
                        .isEqualTo(TestBucketClient.content("during", OBJECT_BYTES));
            } finally {
                daemon.destroyForcibly().waitFor();
                Shell.run("umount", "--lazy", disk.toString());
            }
        }
    }
}
