package io.cyxcloud.e2e.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.testkit.cluster.TestPorts;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * What a release did with workload.txt. It is archived as JSON together with the server's disks.
 * Archives never change, so the constants and the names of the components must not either.
 *
 * @param commandTypes the simple names of the commands in the log
 */
record Recording(
        long createdMs,
        Set<String> commandTypes,
        List<RecordedPartition> partitions,
        List<Exchange> reads) {
    static final Path DIRECTORY = Path.of("src/test/resources/recordings");
    static final String SUFFIX = ".tar.zst";

    /** The count before the workload doubles it. */
    static final int PARTITIONS = 1;

    private static final String NAME = "recording.json";

    static List<Path> all() throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            List<Path> found =
                    files.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
            assertThat(found).as("the recordings, which .ci/record creates").isNotEmpty();
            return found;
        }
    }

    /** Returns a stopped server with empty disks. */
    static TestServer server(Path directory) throws IOException {
        TestServer server = new TestServer(directory);
        server.addDisks(3);
        server.setEnvironment(
                Map.of(
                        "CYXCLOUD_CLUSTER_SECRET",
                        "the-public-secret-of-the-recorded-test-clusters"));
        return server;
    }

    static void start(TestServer server, String... settings) throws IOException {
        List<String> options = new ArrayList<>(server.loopbackOptions());
        // The log stores the ports of its voters. This block is below the ranges of TestPorts.
        options.removeIf(option -> option.contains("machine.port"));
        options.add("--set=machine.port=15100");
        options.add("--console-port=" + TestPorts.next());
        options.add("--set=gateway.customerKeysInClear=true");
        Stream.of(settings).forEach(setting -> options.add("--set=" + setting));
        server.start(options);
        server.awaitReady();
    }

    /** Archives this and the disks in a directory, without their ballast files. */
    void write(Path directory, Path archive) throws IOException {
        Files.writeString(directory.resolve(NAME), Json.text(this));
        // The long window stores the replicas of the log only once.
        try (var tar =
                        new TarArchiveOutputStream(
                                new ZstdOutputStream(Files.newOutputStream(archive), 15)
                                        .setLong(27));
                Stream<Path> tree = Files.walk(directory)) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_GNU);
            for (Path path : tree.sorted().toList()) {
                String name = directory.relativize(path).toString();
                if (name.equals(NAME) || (name.matches("d\\d/.*") && !name.endsWith("reserve"))) {
                    boolean isFile = Files.isRegularFile(path);
                    var entry = new TarArchiveEntry(isFile ? name : name + "/");
                    entry.setSize(isFile ? Files.size(path) : 0);
                    entry.setMode((int) Files.getAttribute(path, "unix:mode"));
                    entry.setModTime(Files.getLastModifiedTime(path));
                    tar.putArchiveEntry(entry);
                    if (isFile) {
                        Files.copy(path, tar);
                    }
                    tar.closeArchiveEntry();
                }
            }
        }
    }

    /** Extracts the disks into the directory of a {@link #server}. */
    static Recording extract(Path archive, Path directory) throws IOException {
        try (var tar =
                new TarArchiveInputStream(new ZstdInputStream(Files.newInputStream(archive)))) {
            for (var entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                Path path = entry.resolveIn(directory);
                Files.createDirectories(entry.isDirectory() ? path : path.getParent());
                if (!entry.isDirectory()) {
                    Files.copy(tar, path);
                }
                Files.setAttribute(path, "unix:mode", entry.getMode());
                Files.setLastModifiedTime(path, entry.getLastModifiedTime());
            }
        }
        return Json.parse(Files.readString(directory.resolve(NAME)), Recording.class);
    }
}
