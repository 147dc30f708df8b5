package io.cyxcloud.e2e.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.HttpAdminClient;
import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.share.ShareApi;
import io.cyxcloud.e2e.support.ConsoleClient;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.RequestSigner;
import io.cyxcloud.s3.auth.core.Session;
import io.cyxcloud.s3.identity.SessionToken;
import io.cyxcloud.s3.identity.SessionTokens;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.shardstore.protocol.PeerRole;
import io.cyxcloud.testkit.cluster.MachineCluster;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a real console's S3 proxy, zip downloads and share links. */
@ExtendWith(SharedCluster.class)
class ConsoleS3IT {
    private static final List<String> KEYS =
            List.of("..", "a/../b", "./c", "d//e", "f+g %2F?#&;.txt", "é/☃");

    private final MachineCluster cluster;
    private final TestBucketClient objects;
    private final ConsoleClient console;

    ConsoleS3IT(MachineCluster cluster, TestBucketClient objects) throws Exception {
        this.cluster = cluster;
        this.objects = objects;
        this.console = new ConsoleClient(cluster);
    }

    @AfterEach
    void close() {
        console.close();
    }

    @Test
    void everyKeyCanBeWrittenReadAndShared() throws Exception {
        for (String key : KEYS) {
            assertThat(console.send("PUT", object(key), key.getBytes(UTF_8)).statusCode())
                    .as(key)
                    .isEqualTo(200);
            assertThat(console.send("GET", object(key), new byte[0]).body())
                    .asString(UTF_8)
                    .isEqualTo(key);
            assertThat(download(share(key))).isEqualTo(key);
        }
        assertThat(objects.keys()).containsAll(KEYS);
    }

    @Test
    void streamsLargeBodiesAndRanges() throws Exception {
        byte[] body = TestBucketClient.content(6 << 20);
        assertThat(console.send("PUT", object("large"), body).statusCode()).isEqualTo(200);
        assertThat(objects.get("large")).isEqualTo(body);
        var range = console.send("GET", object("large"), new byte[0], "Range", "bytes=10-19");
        assertThat(range.statusCode()).isEqualTo(206);
        assertThat(range.body()).isEqualTo(Arrays.copyOfRange(body, 10, 20));
        // More rejected uploads than a user may have in progress.
        for (int i = 0; i < 40; i++) {
            assertThat(
                            console.send(
                                            "PUT",
                                            "/s3?_bucket=no-such-bucket&_key=k",
                                            new byte[256 << 10])
                                    .statusCode())
                    .isEqualTo(404);
        }
    }

    @Test
    void zipsAPrefix() throws Exception {
        byte[] large = TestBucketClient.content(3 << 20);
        objects.put("zip/large", large);
        for (String key : List.of("zip/", "zip/empty/", "zip/../a+b é", "zipper")) {
            assertThat(console.send("PUT", object(key), new byte[0]).statusCode()).isEqualTo(200);
        }
        Map<String, byte[]> entries = new TreeMap<>();
        try (var zip =
                new ZipInputStream(
                        console.stream("/s3/zip?prefix=zip/&bucket=" + objects.name()))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                entries.put(entry.getName(), zip.readAllBytes());
            }
        }
        assertThat(entries)
                .containsOnlyKeys("large", "empty/", ".%2E/a+b é")
                .containsEntry("large", large);
        assertThat(
                        console.send(
                                        "GET",
                                        "/s3/zip?prefix=none&bucket=" + objects.name(),
                                        new byte[0])
                                .statusCode())
                .isEqualTo(404);
    }

    @Test
    void aLinkEndsWithItsTemporaryKey() throws Exception {
        objects.put("shared", "content".getBytes(UTF_8));
        RootCredentials root = cluster.root();
        Credential rootKey =
                Credential.root(root.accessKey(), root.secret(), RootCredentials.OWNER_ID, "root");
        String secret = "temporary";
        long expiresMs = (System.currentTimeMillis() / 1_000 + 900) * 1_000;
        String token =
                new SessionTokens(
                                new SecretCipher(
                                        KeySection.openExisting(
                                                cluster.configuration(PeerRole.OPERATOR)
                                                        .load()
                                                        .ingest())))
                        .encrypt(
                                "ASIATEST",
                                new SessionToken(
                                        secret,
                                        RootCredentials.OWNER_ID,
                                        new Session("", "", Session.sourceOf(rootKey), 0),
                                        expiresMs,
                                        ""));
        try (AdminClient admin =
                HttpAdminClient.connect(
                        cluster.endpoint(),
                        () ->
                                new RequestSigner(
                                        "ASIATEST",
                                        secret,
                                        token,
                                        "any",
                                        HttpAdminClient.SERVICE))) {
            ShareApi.ShareLink link =
                    admin.call(
                            ShareApi.CREATE,
                            new ShareApi.ShareRequest(objects.name(), "shared", null, 86_400));
            assertThat(link.expiresMs()).isEqualTo(expiresMs);
            assertThat(download(link.url())).isEqualTo("content");
            assertThatThrownBy(() ->
                            admin.call(
                                    ShareApi.CREATE,
                                    new ShareApi.ShareRequest(
                                            objects.name(), "shared", null, 604_801)))
                    .hasMessageContaining("a week");
        }
    }

    private String object(String key) {
        return "/s3?_bucket=" + objects.name() + "&_key=" + UriCodec.encode(key);
    }

    private String share(String key) throws Exception {
        byte[] request =
                Json.MAPPER.writeValueAsBytes(
                        new ShareApi.ShareRequest(objects.name(), key, null, 60));
        return Json.MAPPER
                .readTree(
                        console.send(
                                        "POST",
                                        "share-links",
                                        request,
                                        "Content-Type",
                                        "application/json")
                                .body())
                .required("url")
                .asText();
    }

    private static String download(String url) throws Exception {
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            // Browsers normalize the path.
            return client.send(
                            HttpRequest.newBuilder(URI.create(url).normalize()).build(),
                            BodyHandlers.ofString(UTF_8))
                    .body();
        }
    }
}
