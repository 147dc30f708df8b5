package io.cyxcloud.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.Quota;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.client.QuotaDocument;
import io.cyxcloud.s3.object.RequestedAttributes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.compressors.CompressorStreamFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads tar archives to an in-memory gateway. Strings have one char per byte. */
class SnowballTest {
    private static final String MARKER = "x-amz-meta-snowball-auto-extract: true";
    private static final String OPTION = "x-amz-meta-minio-snowball-";
    private static final String END = "\0".repeat(1024);

    @AutoClose private LoopbackGateway gateway;
    private RawHttp http;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        http = new RawHttp(gateway);
        http.signed("PUT /bucket", "", "x-amz-bucket-object-lock-enabled: true");
    }

    /** Returns an entry's records. {@code pax} has names and values, alternating. */
    private static String file(String name, String content, String... pax) throws IOException {
        var entry = new TarArchiveEntry(name);
        entry.setSize(content.length());
        for (int i = 0; i < pax.length; i += 2) {
            entry.addPaxHeader(pax[i], pax[i + 1]);
        }
        var bytes = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(bytes, ISO_8859_1.name())) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            tar.putArchiveEntry(entry);
            tar.write(content.getBytes(ISO_8859_1));
            tar.closeArchiveEntry();
            return bytes.toString(ISO_8859_1);
        }
    }

    private static String header(String name, byte type, long sizeBytes) {
        var entry = new TarArchiveEntry(name, type);
        entry.setSize(sizeBytes);
        byte[] record = new byte[512];
        entry.writeEntryHeader(record);
        return new String(record, ISO_8859_1);
    }

    private static String compress(String format, String data) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new CompressorStreamFactory().createCompressorOutputStream(format, bytes)) {
            out.write(data.getBytes(ISO_8859_1));
        }
        return bytes.toString(ISO_8859_1);
    }

    private RawHttp.Response upload(String archive, String... headers) {
        return http.signed(
                "PUT /bucket/x.tar",
                archive,
                Stream.concat(Stream.of(MARKER), Stream.of(headers)).toArray(String[]::new));
    }

    private List<String> keys() {
        return http.signed("GET /bucket", "").xml("ListBucketResult").all("Contents").stream()
                .map(entry -> String.valueOf(entry.childText("Key")))
                .toList();
    }

    private void assertRejected(String message, RawHttp.Response response) {
        assertThat(response.status()).as(message).isIn(400, 403, 501);
        assertThat(response.body()).contains(message);
        assertThat(keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "gz", "snappy-framed"})
    void unpacksEveryEntry(String format) throws IOException {
        String large = "0123456".repeat(50_000);
        String name = "n".repeat(300);
        String tar =
                file("./", "")
                        + file("a", "old")
                        + file("d/", "")
                        + file("./d//large", large)
                        + file(name, "")
                        + file("a", "new")
                        + END;
        assertThat(upload(format.isEmpty() ? tar : compress(format, tar)).body()).isEmpty();
        assertThat(keys()).containsExactly("a", "d/", "d/large", name);
        assertThat(http.signed("GET /bucket/a", "").body()).isEqualTo("new");
        assertThat(http.signed("GET /bucket/d/large", "").body()).isEqualTo(large);
    }

    @Test
    void unpacksSeveralBatchesFromMinioGoWithoutAnEndMarker() throws IOException {
        StringBuilder tar = new StringBuilder();
        for (int i = 0; i < 300; i++) {
            tar.append(file("k" + i, "x".repeat(16_000)));
        }
        assertThat(http.signed("PUT /bucket/snowball-upload-1f.tar", tar.toString(), MARKER).body())
                .isEmpty();
        assertThat(keys()).hasSize(300);
        assertThat(http.signed("GET /bucket/k299", "").body()).isEqualTo("x".repeat(16_000));
    }

    @Test
    void appliesOptionsAndHeaders() throws IOException {
        upload(
                file("d/", "") + file("a", "1", "minio.metadata.Content-Type", "text/csv") + END,
                OPTION + "prefix: p",
                OPTION + "ignore-dirs: true",
                "content-encoding: gzip",
                "x-amz-meta-team: red",
                "x-amz-tagging: a=b",
                "x-amz-object-lock-legal-hold: ON");
        assertThat(keys()).containsExactly("p/a");
        Map<String, String> head = http.signed("HEAD /bucket/p/a", "").headers();
        assertThat(head)
                .containsEntry("Content-Type", "text/csv")
                .containsEntry("x-amz-meta-team", "red")
                .containsEntry("x-amz-tagging-count", "1")
                .containsEntry("x-amz-object-lock-legal-hold", "ON");
        assertThat(head.toString()).doesNotContain("snowball", "gzip");
        assertThat(upload(file("p/a", "2") + END, "if-none-match: *").status()).isEqualTo(412);
    }

    @Test
    void aCustomerKeyProtectsEntriesAndHidesTheirMetadata() throws IOException {
        String sse = "x-amz-server-side-encryption-customer-";
        String[] key = {
            sse + "algorithm: AES256",
            sse + "key: " + "A".repeat(43) + "=",
            sse + "key-md5: cLyPS3KoaSFGi/joRB3OUQ=="
        };
        upload(file("a", "1") + END, key);
        assertThat(http.signed("GET /bucket/a", "", key).body()).isEqualTo("1");
        assertThat(http.signed("GET /bucket/a", "").status()).isEqualTo(400);
        assertThat(http.signed("GET /bucket?metadata=true", "").body())
                .contains("<Key>a<")
                .doesNotContain("UserMetadata");
    }

    @Test
    void commitsNothingFromADamagedBody() throws IOException {
        String tar = file("a", "1") + file("b", "x".repeat(600)) + END;
        assertRejected("SHA256Mismatch", upload(tar, "x-amz-content-sha256: " + "0".repeat(64)));
        assertRejected("BadDigest", upload(tar, "x-amz-checksum-crc32: AAAAAA=="));
        for (int length : new int[] {0, 100, 512, 600, 1024, 1100, 1600, 2048, 2560, 2600}) {
            assertRejected(
                    "Cannot unpack",
                    upload(tar.substring(0, length), OPTION + "ignore-errors: true"));
        }
        String gzip = compress("gz", tar);
        assertRejected("Cannot unpack", upload(gzip.substring(0, gzip.length() - 1)));
        assertRejected("header is corrupt", upload(tar.replace("b\0", "c\0")));
        assertRejected("after its end", upload(tar + tar));
    }

    @Test
    void commitsNothingIfAnEntryIsInvalidOrExceedsALimit() throws IOException {
        String first = file("a", "1");
        Map.of(
                        "contain '..'",
                        file("../b", ""),
                        "KeyTooLong",
                        file("k".repeat(1025), ""),
                        "not UTF-8",
                        file("café", ""),
                        "Only files",
                        header("link", TarConstants.LF_SYMLINK, 0),
                        "expands to more",
                        header("large", TarConstants.LF_NORMAL, 1 << 30),
                        "headers are too large",
                        file("b", "", "comment", "x".repeat(70_000)),
                        "minio.versionId",
                        file("b", "", "minio.versionId", "1"),
                        "x-cyx-internal",
                        file("b", "", "minio.metadata.x-cyx-internal", "true"))
                .forEach((message, entry) -> assertRejected(message, upload(first + entry + END)));
        String many = compress("gz", header("./", TarConstants.LF_DIR, 0).repeat(1001)).repeat(100);
        assertRejected("more than 100000 entries", upload(many));
    }

    @Test
    void authorizesEachKey() throws IOException {
        http.signed(
                "PUT /bucket?policy",
                """
                {"Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject",
                 "Resource": "arn:aws:s3:::bucket/secret/*"}]}
                """);
        String tar = file("a", "1") + file("./secret/b", "x".repeat(300_000)) + file("c", "") + END;
        assertRejected("'./secret/b': Access Denied", upload(tar));
        assertRejected("AccessDenied", upload(file("a", "") + END, OPTION + "prefix: secret"));
        assertThat(upload(tar, OPTION + "ignore-errors: true").status()).isEqualTo(403);
        assertThat(keys()).containsExactly("a", "c");
    }

    @Test
    void countsEntriesAgainstTheQuota() throws IOException {
        Metadata metadata = gateway.placement().metadata();
        metadata.execute(
                new BucketCommand.ConfigureBucket(
                        new CommandId(UUID.randomUUID()),
                        "bucket",
                        BucketSetting.QUOTA,
                        QuotaDocument.of(new Quota(0, 1)),
                        0,
                        metadata.bucket("bucket").orElseThrow().bucket()));
        assertRejected("QuotaExceeded", upload(file("a", "") + file("b", "") + END));
    }

    @Test
    void otherWritesRejectTheMarker() {
        http.signed("PUT /other", "");
        http.signed("PUT /other/k", END);
        assertRejected("single PUT", http.signed("POST /bucket/k?uploads", "", MARKER));
        assertRejected("single PUT", upload("", "x-amz-copy-source: other/k"));
        URI url =
                gateway.presignPut(
                        "/bucket/k",
                        b -> b.putRawQueryParameter(RequestedAttributes.AUTO_EXTRACT, "true"));
        assertRejected(
                "single PUT",
                http.send(
                        "PUT /bucket/k?%s HTTP/1.0\r\nHost: %s\r\nContent-Length: 0\r\n\r\n"
                                .formatted(url.getRawQuery(), url.getAuthority())));
    }
}
