package io.cyxcloud.e2e.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** Gives a server a cluster secret and other secrets, and then looks for them on its disks. */
final class DiskTheft {
    private static final String VISIBLE_NAME = "names-stay-readable";

    private final TestServer server;
    private final Path directory;
    private final List<String> forbidden =
            new ArrayList<>(List.of("PRIVATE KEY", "cyx-kek", "aws_secret"));
    private final String clusterSecret = newSecret();
    private final String body = newSecret();

    /** Prepares the next start of a server that has had no secret. */
    DiskTheft(TestServer server, Path directory) throws IOException {
        this.server = server;
        this.directory = directory;
        String setup =
                """
                users: {shop: {keys: [{accessKey: shop-web, secret: "%s"}]}}
                targets: {hook: {address: "http://127.0.0.1:1/%s", authToken: "%s"}}
                """
                        .formatted(newSecret(), newSecret(), newSecret());
        server.setEnvironment(
                Map.of(
                        "CYXCLOUD_CLUSTER_SECRET",
                        clusterSecret,
                        "CYXCLOUD_CLUSTER_SECRET_PREVIOUS",
                        "none",
                        "CYXCLOUD_MACHINE_INIT",
                        Files.writeString(directory.resolve("setup.yaml"), setup).toString()));
    }

    /** Stores objects in the running server, and notes its keys. Later commands have no secret. */
    void prepare(TestBucketClient objects) throws IOException {
        server.setEnvironment(Map.of());
        var _ = objects.put(VISIBLE_NAME, body.getBytes(ISO_8859_1));
        var _ = objects.put("large", body.repeat(10_000).getBytes(ISO_8859_1));
        var run = server.local().run();
        assertThat(server.output())
                .contains("credentials in " + run.credentials(), "does not protect m1-d1");
        forbid(HexFormat.of().parseHex(Files.readString(run.keyFile()).strip().split(" ", -1)[2]));
        for (String key : List.of("pki/ca.key", "endpoint/ca.key")) {
            String pem = Files.readString(run.shared().resolve(key)).replaceAll("-.*-|\\s", "");
            forbid(Arrays.copyOfRange(Base64.getDecoder().decode(pem), 36, 66)); // the scalar
        }
    }

    /** Examines the stopped server's disks, and gives later commands the secret. */
    void attempt(List<Path> metadataDisks) throws Exception {
        boolean sawName = false;
        for (Path disk : Stream.concat(server.disks().stream(), metadataDisks.stream()).toList()) {
            try (Stream<Path> files = Files.walk(disk)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String content = withoutEmptyBlocks(file);
                    sawName |= content.contains(VISIBLE_NAME);
                    assertThat(forbidden).as("%s", file).noneMatch(content::contains);
                }
            }
        }
        assertThat(sawName).isTrue();

        Path loot = directory.resolve("salvaged");
        String[] salvage =
                Stream.concat(
                                Stream.of("salvage", "--to=" + loot),
                                server.disks().stream().map(Path::toString))
                        .toArray(String[]::new);
        assertThat(server.run(salvage).errors()).contains("the cluster secret is missing");
        assertThat(loot).doesNotExist();
        server.setEnvironment(Map.of("CYXCLOUD_CLUSTER_SECRET", clusterSecret));
        TestServer.Result result = server.run(salvage);
        assertThat(loot).as("%s", result).isDirectoryRecursivelyContaining("glob:**/large");
    }

    /** Many files are preallocated. */
    private static String withoutEmptyBlocks(Path file) throws IOException {
        StringBuilder content = new StringBuilder();
        byte[] empty = new byte[1 << 16];
        try (var in = Files.newInputStream(file)) {
            byte[] block;
            do {
                block = in.readNBytes(empty.length);
                content.append(Arrays.equals(block, empty) ? "" : new String(block, ISO_8859_1));
            } while (block.length > 0);
        }
        return content.toString();
    }

    private String newSecret() {
        String secret = UUID.randomUUID().toString();
        forbid(secret.getBytes(ISO_8859_1));
        return secret;
    }

    private void forbid(byte[] secret) {
        forbidden.add(new String(secret, ISO_8859_1));
        forbidden.add(HexFormat.of().formatHex(secret));
        for (int shift = 0; shift < 3; shift++) {
            forbidden.add(
                    Base64.getEncoder()
                            .encodeToString(Arrays.copyOfRange(secret, shift, shift + 24)));
        }
    }
}
