package io.cyxcloud.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Copies files to and from a bucket with the CLI. */
@ExtendWith(SharedCluster.class)
class TransferCommandsIT {
    private static final String BUCKET = "s3://files";
    private static final int MULTIPART_BYTES = 40_000_000;

    @TempDir private Path directory;
    private final String data;
    private final TestCluster cluster;

    TransferCommandsIT(TestCluster cluster) {
        this.cluster = cluster;
        this.data = cluster.directory().toString();
    }

    @Test
    void copiesMirrorsListsAndRemoves() throws IOException {
        Path tree = directory.resolve("tree");
        write(tree.resolve("large"), MULTIPART_BYTES);
        write(tree.resolve("a b/\u00e4"), 1_000);
        write(tree.resolve("a b/empty"), 0);
        var _ = cli("mb", BUCKET);
        assertThat(cli("ls")).contains("files");
        copySingleFile(tree);
        String remote = BUCKET + "/copied";
        assertThat(cli("cp", "-r", tree.toString(), remote)).contains("3 of 3 files copied");
        assertThat(cli("ls", remote + "/")).contains("copied/a b/", "40,000,000  copied/large");
        assertThat(cli("ls", "-r", remote).lines()).hasSize(3);

        Path back = directory.resolve("back");
        assertThat(cli("mirror", remote, back.toString())).contains("3 of 3 files copied");
        assertThat(back.resolve("large")).hasSameBinaryContentAs(tree.resolve("large"));
        assertThat(back.resolve("a b/\u00e4")).hasSameBinaryContentAs(tree.resolve("a b/\u00e4"));
        assertThat(cli("mirror", remote, back.toString())).contains("0 of 0", "3 unchanged");

        write(back.resolve("a b/new"), 10);
        // Listings have whole seconds, so a file from the second of its upload is copied again.
        Files.setLastModifiedTime(back.resolve("a b/new"), FileTime.fromMillis(0));
        Files.delete(back.resolve("large"));
        assertThat(cli("mirror", "--delete", "--dry-run", back.toString(), remote).lines())
                .containsExactly("copy a b/new", "delete large");
        assertThat(cli("mirror", "--delete", back.toString(), remote))
                .contains("1 of 1 files copied", "2 unchanged, 1 deleted");
        assertThat(cli("cp", "-r", remote, BUCKET + "/again")).contains("3 of 3 files copied");

        copyDirect(back, remote);

        assertThat(cli("rm", "-r", remote)).contains("3 deleted");
        assertThat(cli("ls", "-r", remote)).isEmpty();
        assertThat(
                        Commands.output(
                                1, "mirror", "--delete", remote, back.toString(), "--data", data))
                .contains("refusing to delete everything");
        assertThat(back.resolve("a b/new")).exists();
    }

    /** The source is the same cluster under a second client, as it could be by mistake. */
    @Test
    void copiesBetweenEndpointsAndMoves() throws IOException {
        var _ = cli("mb", "s3://moves");
        try (S3AsyncClient s3 = cluster.client()) {
            for (int size : new int[] {0, 10, MULTIPART_BYTES}) {
                s3.putObject(
                                put ->
                                        put.bucket("moves")
                                                .key("a/" + size)
                                                .contentType("text/x")
                                                .metadata(Map.of("m", "1"))
                                                .tagging("t=2"),
                                AsyncRequestBody.fromBytes(TestBucketClient.content("x", size)))
                        .join();
            }
        }
        String url = cluster.endpoint().toString();
        System.setProperty(
                "aws.accessKeyId", cluster.credentials().resolveCredentials().accessKeyId());
        System.setProperty(
                "aws.secretAccessKey",
                cluster.credentials().resolveCredentials().secretAccessKey());
        try {
            assertThat(cli("mirror", "s3://moves/a", "s3://moves/b", "--source-endpoint", url))
                    .contains("3 of 3");
            assertThat(
                            Commands.output(
                                    1,
                                    "mv",
                                    "-r",
                                    "s3://moves/a",
                                    "s3://moves/a/",
                                    "--source-endpoint",
                                    url,
                                    "--data",
                                    data))
                    .contains("nothing was moved");
        } finally {
            System.clearProperty("aws.accessKeyId");
            System.clearProperty("aws.secretAccessKey");
        }
        assertThat(Commands.output(1, "mv", "s3://moves/a/10", "s3://moves/a/", "--data", data))
                .contains("nothing was moved");
        assertThat(
                        Commands.output(
                                1,
                                "mv",
                                "s3://moves/a/10",
                                "s3://moves/x",
                                "--storage-class",
                                "NONE",
                                "--data",
                                data))
                .contains("InvalidStorageClass");
        assertThat(cli("mv", "-r", "s3://moves/b", "s3://moves/c")).contains("3 of 3 files moved");
        for (int size : new int[] {0, 10, MULTIPART_BYTES}) {
            assertThat(cli("stat", "--json", "s3://moves/c/" + size))
                    .contains("\"text/x\"", "{\"m\":\"1\"}", "{\"t\":\"2\"}");
            Path back = directory.resolve("moved" + size);
            var _ = cli("mv", "s3://moves/c/" + size, back.toString());
            assertThat(back).hasBinaryContent(TestBucketClient.content("x", size));
        }
        try (InputStream shared =
                URI.create(cli("presign", "s3://moves/a/10").strip()).toURL().openStream()) {
            assertThat(shared).hasBinaryContent(TestBucketClient.content("x", 10));
        }
        assertThat(cli("du", "--json", "s3://moves"))
                .contains("\"objects\":3,\"sizeBytes\":40000010");
        assertThat(Commands.output(1, "rb", "s3://moves", "--data", data)).contains("--force");
        assertThat(cli("rb", "--force", "s3://moves")).contains("3 object versions");
    }

    @Test
    void doesNotMoveNamesThatAFileSystemMayMerge(TestBucketClient objects) {
        objects.put("A.jpg", 1);
        objects.put("a.jpg", 1);
        assertThat(
                        Commands.output(
                                1,
                                "mv",
                                "-r",
                                "s3://" + objects.name(),
                                directory.toString(),
                                "--data",
                                data))
                .contains("nothing was moved");
        assertThat(objects.keys()).hasSize(2);
    }

    /** Uses {@code --direct}, which bypasses the cluster's gateway. */
    private void copyDirect(Path tree, String remote) throws IOException {
        write(tree.resolve("direct"), 3_000_000);
        assertThat(cli("mirror", tree.toString(), remote, "--direct"))
                .contains("1 of 1", "3 unchanged");
        Path back = directory.resolve("direct");
        assertThat(cli("cp", remote + "/direct", back.toString(), "--json"))
                .contains("\"copied\":1,\"failed\":0,\"bytes\":3000000");
        assertThat(back).hasSameBinaryContentAs(tree.resolve("direct"));
        assertThat(cli("rm", remote + "/direct", "--direct", "--json")).contains("{\"deleted\":1}");
        Files.delete(tree.resolve("direct"));
    }

    private void copySingleFile(Path tree) {
        Path file = tree.resolve("a b/\u00e4");
        assertThat(cli("cp", file.toString(), BUCKET + "/one/")).contains("1 of 1 files copied");
        Path back = directory.resolve("one");
        assertThat(cli("cp", BUCKET + "/one/\u00e4", back.toString())).contains("1 of 1");
        assertThat(back).hasSameBinaryContentAs(file);
        assertThat(cli("rm", BUCKET + "/one/\u00e4")).contains("1 deleted");
        assertThat(Commands.output(1, "rm", BUCKET + "/one/\u00e4", "--data", data))
                .contains("there is no such object");
    }

    private static void write(Path file, int size) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, TestBucketClient.content(file.getFileName().toString(), size));
    }

    private String cli(String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "--data";
        all[arguments.length + 1] = data;
        return Commands.output(all);
    }
}
