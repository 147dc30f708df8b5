package io.cyxcloud.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.cyxcloud.e2e.operations.AdminSession;
import io.cyxcloud.e2e.operations.S3Relay;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.tagging.core.Tagging;
import io.cyxcloud.testkit.cluster.Commands;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import io.cyxcloud.testkit.cluster.TestServer;
import io.cyxcloud.tools.transfer.CopySettings;
import io.cyxcloud.tools.transfer.Moves;
import io.cyxcloud.tools.transfer.S3Connection;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation;
import io.cyxcloud.tools.transfer.TransferProgress;
import io.cyxcloud.tools.transfer.Transfers;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.core.async.AsyncResponseTransformer;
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
        Files.delete(back.resolve("large"));
        assertThat(cli("mirror", "--delete", "--dry-run", back.toString(), remote).lines())
                .containsExactly("copy a b/new", "delete large");
        assertThat(cli("mirror", "--delete", back.toString(), remote))
                .contains("1 of 1 file copied", "deleting 1 object from", "2 unchanged, 1 deleted");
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

    @Test
    void anEndpointThatCannotBeUsedIsAnError(TestBucketClient objects) throws Exception {
        try (TestServer machine = new TestServer(directory)) {
            machine.setEnvironment(
                    Map.of("AWS_ENDPOINT_URL", cluster.endpoint() + "/" + objects.name()));
            TestServer.Result created = machine.run("mb", "s3://inner");
            assertThat(created.errors()).contains("without a user, bucket or path");
            assertThat(created.exitCode()).isEqualTo(1);
            assertThat(objects.keys()).isEmpty();
            machine.setEnvironment(Map.of("AWS_ENDPOINT_URL", cluster.endpoint().toString()));
            assertThat(machine.run("ls", "--direct").errors())
                    .contains("--direct cannot use the endpoint");
        }
    }

    @Test
    void mirrorsAnOverwriteThatFollowsAtOnce(TestBucketClient objects) {
        String url = "s3://" + objects.name();
        for (String target : List.of(url + "/copy", directory.toString())) {
            for (String text : List.of("AAAA", "BBBB")) {
                var _ = objects.put("source/key", text.getBytes(StandardCharsets.UTF_8));
                assertThat(cli("mirror", url + "/source", target)).contains("1 of 1");
            }
        }
        assertThat(objects.text("copy/key").asUtf8String()).isEqualTo("BBBB");
        assertThat(directory.resolve("key")).hasContent("BBBB");
    }

    @Test
    void mirrorsAnOlderFileOfTheSameSize(TestBucketClient objects) throws IOException {
        String url = "s3://" + objects.name();
        for (String text : List.of("AAAA", "BBBB")) {
            Files.setLastModifiedTime(
                    Files.writeString(directory.resolve("key"), text), FileTime.fromMillis(0));
            assertThat(cli("mirror", directory.toString(), url)).contains("1 of 1");
            assertThat(cli("mirror", directory.toString(), url)).contains("0 of 0", "1 unchanged");
            assertThat(objects.text("key").asUtf8String()).isEqualTo(text);
        }
    }

    @Test
    void doesNotMirrorIntoOrAroundItsSource(TestBucketClient objects) {
        String outer = "s3://" + objects.name();
        String inner = outer + "/a";
        objects.put("a/key", 1);

        assertThat(Commands.output(1, "mirror", "--delete", inner, outer, "--data", data))
                .contains("overlap");
        assertThat(Commands.output(1, "mirror", outer, inner, "--data", data)).contains("overlap");
        var _ = cli("mirror", inner, inner + "b");

        assertThat(objects.keys()).containsExactly("a/key", "ab/key");
    }

    @Test
    void keepsDirectoryMarkers(TestBucketClient objects) {
        String url = "s3://" + objects.name();
        List.of("a/", "a/empty/").forEach(key -> objects.put(key, 0));
        objects.put("a/full/", 5);

        var _ = cli("mv", "-r", url + "/a", url + "/b");
        var _ = cli("mirror", url + "/b", url + "/c");

        assertThat(objects.keys())
                .containsExactly("b/", "b/empty/", "b/full/", "c/empty/", "c/full/");
        assertThat(Commands.output(1, "cp", "-r", url + "/b", directory.toString(), "--data", data))
                .contains("b/full/ has content");
        var _ = cli("mv", url + "/b/full/", url + "/b/file");
        assertThat(cli("cp", "-r", url + "/b", directory.toString())).contains("1 of 1");
    }

    /** The source is the same cluster under a second client, as it could be by mistake. */
    @Test
    void copiesBetweenEndpointsAndMoves(TestBucketClient objects) throws IOException {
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
                s3.putObjectAnnotation(
                                put -> put.bucket("moves").key("a/" + size).annotationName("note"),
                                AsyncRequestBody.fromString("text"))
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
                    .contains("overlap");
        } finally {
            System.clearProperty("aws.accessKeyId");
            System.clearProperty("aws.secretAccessKey");
        }
        assertThat(Commands.output(1, "mv", "s3://moves/a/10", "s3://moves/a/", "--data", data))
                .contains("overlap");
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
            assertThat(
                            objects.client()
                                    .getObjectAnnotation(
                                            get ->
                                                    get.bucket("moves")
                                                            .key("c/" + size)
                                                            .annotationName("note"),
                                            AsyncResponseTransformer.toBytes())
                                    .join()
                                    .asUtf8String())
                    .isEqualTo("text");

            Path back = directory.resolve("moved" + size);
            var _ = cli("cp", "s3://moves/c/" + size, back.toString());
            var _ = cli("rm", "s3://moves/c/" + size);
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
    void movesAndDeletesKeysThatXmlCannotExpress(TestBucketClient objects) {
        String bucket = objects.name() + "-controls";
        S3AsyncClient s3 = objects.client();
        s3.createBucket(b -> b.bucket(bucket)).join();
        s3.putBucketVersioning(
                        b -> b.bucket(bucket).versioningConfiguration(v -> v.status("Enabled")))
                .join();
        for (String key : List.of("a\u0001b", "a\rb", "a\uFFFFb", "plain")) {
            s3.putObject(b -> b.bucket(bucket).key(key), AsyncRequestBody.fromString("x")).join();
        }
        var _ = cli("mv", "s3://" + bucket + "/a\u0001b", "s3://" + bucket + "/c\u0001");
        // The SDK cannot parse the response, but the upload exists.
        var _ =
                s3.createMultipartUpload(b -> b.bucket(bucket).key("u\u0001"))
                        .handle((_, _) -> "")
                        .join();
        assertThat(cli("rm", "-r", "s3://" + bucket)).contains("4 deleted");
        assertThat(cli("ls", "-r", "s3://" + bucket)).isEmpty();
        assertThat(cli("rb", "--force", "s3://" + bucket)).contains("10 object versions");
    }

    @Test
    void keepsASourceWhoseCopyLacksAnAttribute(TestBucketClient objects) throws IOException {
        String bucket = objects.name() + "-acl";
        String source = "s3://" + bucket + "/k";
        S3AsyncClient s3 = objects.client();
        s3.createBucket(b -> b.bucket(bucket).objectOwnership("ObjectWriter")).join();
        s3.putObject(
                        b ->
                                b.bucket(bucket)
                                        .key("k")
                                        .acl("public-read")
                                        .cacheControl("no-cache")
                                        .tagging("t=1")
                                        .metadata(Map.of("m", "1")),
                        AsyncRequestBody.fromString("content"))
                .join();
        s3.putObjectAnnotation(
                        b -> b.bucket(bucket).key("k").annotationName("note"),
                        AsyncRequestBody.fromString("text"))
                .join();
        assertThat(Commands.output(1, "mv", source, "s3://" + objects.name(), "--data", data))
                .contains("its source was kept", "the grants");
        assertThat(Commands.output(1, "mv", source, directory.toString(), "--data", data))
                .contains(
                        "headers, user metadata, tags, grants, annotations cannot be stored in a file");

        List<String> writes = new CopyOnWriteArrayList<>();
        HttpServer plain = storeWithoutAttributes(writes);
        try (S3Endpoint from = endpoint(cluster.endpoint());
                S3Endpoint to =
                        endpoint(URI.create("http://127.0.0.1:" + plain.getAddress().getPort()));
                TransferProgress progress =
                        new TransferProgress(new PrintWriter(new StringWriter()), false, 1, 0)) {
            Transfers transfers = new Transfers(from, to, new CopySettings(null, true), _ -> {});
            Moves moves = new Moves(transfers, false);
            TransferLocation.Remote object = TransferLocation.remote(source);
            assertThatThrownBy(() ->
                            moves.move(
                                    object,
                                    TransferLocation.remote("s3://plain/k"),
                                    from.find(object),
                                    progress))
                    .hasMessageContaining("user metadata, tags, grants, annotations");
            assertThatThrownBy(() ->
                            transfers.copy(
                                    object,
                                    TransferLocation.remote("s3://plain/k"),
                                    from.find(object),
                                    progress))
                    .hasMessageContaining("user metadata, tags, annotations");
            assertThat(progress.outcome().copied()).isZero();
        } finally {
            plain.stop(0);
        }
        assertThat(writes)
                .as("an annotation must not overwrite the object")
                .containsExactly("content", "content");
        assertThat(cli("stat", source)).contains("metadata.m");
    }

    @Test
    void keepsASourceWhoseAttributesChangeJustBeforeItsDeletion(TestBucketClient objects)
            throws Exception {
        S3Request put = S3Request.of("PUT", objects.name(), "k");
        byte[] content = Tagging.document(Map.of("a", "b")).getBytes(StandardCharsets.UTF_8);
        var object = TransferLocation.remote("s3://" + objects.name() + "/k");
        Path file = directory.resolve("k");
        try (AdminSession root = AdminSession.open(cluster)) {
            for (S3Request change :
                    List.of(
                            put.with("tagging", ""),
                            put.with("annotation", "").with("annotationName", "n"),
                            put.withHeaders(Map.of("content-type", "text/x")))) {
                root.s3().call(put, content);
                S3Relay.Hook hook =
                        request -> {
                            if (request.method().equals("DELETE")) {
                                root.s3().call(change, content);
                            }
                            return request;
                        };
                try (var relay = new S3Relay(root.s3(), hook);
                        S3Endpoint from = endpoint(relay.endpoint());
                        var progress =
                                new TransferProgress(
                                        new PrintWriter(new StringWriter()), false, 1, 0)) {
                    Moves moves = new Moves(new Transfers(from), false);
                    var to = TransferLocation.parse(file + "-first");
                    assertThatThrownBy(() -> moves.move(object, to, from.find(object), progress))
                            .hasMessageContaining("not deleted: HTTP 412");
                }
            }
        }
        var _ = cli("mv", object.toString(), file.toString());
        assertThat(file).hasBinaryContent(content);
        assertThat(objects.keys()).isEmpty();
    }

    private S3Endpoint endpoint(URI url) {
        return new S3Endpoint(new S3Connection(url, "us-east-1", cluster.credentials(), null));
    }

    /** Ignores headers and unknown subresources, as many stores do. */
    private static HttpServer storeWithoutAttributes(List<String> writes) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        if (exchange.getRequestMethod().equals("PUT")) {
                            writes.add(
                                    new String(
                                            exchange.getRequestBody().readAllBytes(),
                                            StandardCharsets.UTF_8));
                        }
                        Map.of(
                                        "ETag",
                                        "e",
                                        "Last-Modified",
                                        "Mon, 04 Mar 2019 05:06:07 GMT",
                                        "Content-Length",
                                        "7")
                                .forEach(exchange.getResponseHeaders()::set);
                        exchange.sendResponseHeaders(200, -1);
                    }
                });
        server.start();
        return server;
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
        assertThat(cli("cp", file.toString(), BUCKET + "/one/")).contains("1 of 1 file copied");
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
