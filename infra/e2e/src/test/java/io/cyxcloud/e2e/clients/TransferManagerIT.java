package io.cyxcloud.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.transfer.s3.S3TransferManager;

/** Uploads and downloads this project's sources with the AWS SDK's transfer manager. */
@ExtendWith(SharedCluster.class)
class TransferManagerIT {
    @TempDir private Path directory;
    private final S3AsyncClient s3;
    private final String bucket;

    TransferManagerIT(TestBucketClient objects) {
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void roundTripsASourceTree() throws IOException {
        Path sources = Path.of("../..").toAbsolutePath().normalize();
        Path tree = directory.resolve("tree");
        for (String module : new String[] {"ingest", "s3-gateway/api"}) {
            copy(sources.resolve(module).resolve("src"), tree.resolve(module));
        }
        Files.createFile(tree.resolve("empty file + % \u00e4.txt"));
        Path back = directory.resolve("back");
        try (S3TransferManager transfers = S3TransferManager.builder().s3Client(s3).build()) {
            var up =
                    transfers
                            .uploadDirectory(u -> u.bucket(bucket).source(tree).s3Prefix("tree"))
                            .completionFuture()
                            .join();
            assertThat(up.failedTransfers()).isEmpty();
            var down =
                    transfers
                            .downloadDirectory(d ->
                                    d.bucket(bucket)
                                            .destination(back)
                                            .listObjectsV2RequestTransformer(
                                                    l -> l.prefix("tree/")))
                            .completionFuture()
                            .join();
            assertThat(down.failedTransfers()).isEmpty();
        }
        Map<String, String> sent = contents(tree);
        assertThat(sent.size()).isGreaterThan(100);
        assertThat(contents(back)).isEqualTo(sent);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
    }

    private static Map<String, String> contents(Path root) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = root.relativize(file).toString();
                contents.put(
                        name.startsWith("tree/") ? name.substring(5) : name,
                        HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
