package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.events.value.StreamManifest;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.StoredSize;
import io.cyxcloud.placement.client.HistoryTrim;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CopyObjectResult;
import software.amazon.awssdk.services.s3.model.CopyPartResult;

/** CopyObject and UploadPartCopy share the streams of their source whenever they can. */
final class CopyByReferenceIT {
    private static final String BUCKET = "copies";
    private static final int PART = 5 << 20;
    private static final byte[] DATA = random(3 * PART + 1_000);

    private final LoopbackGateway gateway;
    private final S3Client s3;
    private final Metadata metadata;

    CopyByReferenceIT(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
        metadata = gateway.placement().metadata();
        s3.createBucket(b -> b.bucket(BUCKET));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    @Test
    void aCopyAndAChangeOfMetadataShareTheStream() throws Exception {
        put("source");
        Set<StreamId> stream = streams("source");

        CopyObjectResult copy = copy("source", "copy", _ -> {});
        copy("copy", "copy", b -> b.metadataDirective("REPLACE").metadata(Map.of("a", "b")));
        s3.deleteObject(b -> b.bucket(BUCKET).key("source"));

        assertThat(streams("copy")).isEqualTo(stream);
        assertThat(copy.eTag()).isEqualTo(md5(0, DATA.length));
        assertThat(copy.checksumCRC32()).isEqualTo(crc32(0, DATA.length));
        assertThat(get("copy", null)).isEqualTo(DATA);
        assertThat(s3.headObject(b -> b.bucket(BUCKET).key("copy")).metadata())
                .isEqualTo(Map.of("a", "b"));
    }

    @Test
    void eachCopyCountsInFullTowardsTheStoredSize() {
        put("source");
        copy("source", "copy", _ -> {});

        assertThat(metadata.size(List.of(metadata.bucket(BUCKET).orElseThrow().bucket())))
                .isEqualTo(new StoredSize(2, 2L * DATA.length));
    }

    @Test
    void anotherKeyOrClassRewritesTheBytesAndSoDoesRestatingTheEncryption() {
        put("source");
        Set<StreamId> stream = streams("source");
        String key = Base64.getEncoder().encodeToString(new byte[32]);
        String keyMd5 = "cLyPS3KoaSFGi/joRB3OUQ==";
        Consumer<CopyObjectRequest.Builder> toKey =
                b -> b.sseCustomerAlgorithm("AES256").sseCustomerKey(key).sseCustomerKeyMD5(keyMd5);
        Consumer<CopyObjectRequest.Builder> fromKey =
                b ->
                        b.copySourceSSECustomerAlgorithm("AES256")
                                .copySourceSSECustomerKey(key)
                                .copySourceSSECustomerKeyMD5(keyMd5);

        copy("source", "class", b -> b.storageClass("COMPACT"));
        copy("source", "customer", toKey);
        copy("customer", "same key", toKey.andThen(fromKey));
        copy("customer", "plain", fromKey);
        copy("source", "source", b -> b.serverSideEncryption("AES256"));

        for (String rewritten : List.of("class", "customer", "plain", "source")) {
            assertThat(streams(rewritten)).as(rewritten).doesNotContainAnyElementsOf(stream);
        }
        assertThat(streams("same key"))
                .isEqualTo(streams("customer"))
                .isNotEqualTo(streams("plain"));
    }

    @Test
    void aCopyOfAMultipartObjectKeepsItsPartsAndGetsAFullObjectCrc() throws Exception {
        String etag = putInParts("source");

        CopyObjectResult copy = copy("source", "copy", _ -> {});
        CopyObjectResult hashed =
                copy("source", "hashed", b -> b.checksumAlgorithm(ChecksumAlgorithm.SHA256));

        assertThat(copy.eTag()).isEqualTo(etag);
        assertThat(copy.checksumCRC32()).isEqualTo(crc32(0, DATA.length));
        assertThat(s3.headObject(b -> b.bucket(BUCKET).key("copy").partNumber(4)).contentLength())
                .isEqualTo(1_000);
        assertThat(hashed.eTag()).isEqualTo(md5(0, DATA.length));
        assertThat(Base64.getDecoder().decode(hashed.checksumSHA256()))
                .isEqualTo(MessageDigest.getInstance("SHA-256").digest(DATA));
        for (String key : List.of("copy", "hashed")) {
            assertThat(streams(key)).isEqualTo(streams("source"));
            assertThat(get(key, null)).isEqualTo(DATA);
        }
    }

    @Test
    void rangesAcrossPartsAreSharedAlsoFromACopy() {
        putInParts("source");

        copyInParts("source", "first", null, 7, PART + 4_321, DATA.length);
        copyInParts("first", "second", null, 3, PART + 5, DATA.length - 7);
        copy("second", "third", _ -> {});

        assertThat(get("first", null)).isEqualTo(Arrays.copyOfRange(DATA, 7, DATA.length));
        assertThat(streams("third")).isEqualTo(streams("source"));
        assertThat(get("third", null)).isEqualTo(Arrays.copyOfRange(DATA, 10, DATA.length));
        assertThat(get("third", "bytes=" + (PART - 20) + "-" + (PART + 19)))
                .isEqualTo(Arrays.copyOfRange(DATA, PART - 10, PART + 30));
        var part = s3.headObject(b -> b.bucket(BUCKET).key("third").partNumber(1));
        assertThat(part.partsCount()).isEqualTo(2);
        assertThat(part.contentLength()).isEqualTo(PART + 2);
    }

    @Test
    void aRequestedChecksumOfASharedPartIsThatOfItsBytes() throws Exception {
        putInParts("source");
        int[] cuts = {0, PART, 2 * PART + 9, DATA.length - 5};

        List<CopyPartResult> parts = copyInParts("source", "copy", ChecksumAlgorithm.CRC32, cuts);
        CopyPartResult aligned =
                copyInParts("source", "aligned", ChecksumAlgorithm.CRC32, PART, 3 * PART)
                        .getFirst();

        for (int i = 0; i < parts.size(); i++) {
            assertThat(parts.get(i).checksumCRC32()).isEqualTo(crc32(cuts[i], cuts[i + 1]));
            assertThat(parts.get(i).eTag()).isEqualTo(md5(cuts[i], cuts[i + 1]));
        }
        assertThat(aligned.checksumCRC32()).isEqualTo(crc32(PART, 3 * PART));
        assertThat(streams("copy")).isEqualTo(streams("source"));
    }

    @Test
    void aShortRangeIsRewritten() {
        put("source");

        copyInParts("source", "copy", null, 5, 100);

        assertThat(streams("copy")).doesNotContainAnyElementsOf(streams("source"));
        assertThat(get("copy", null)).isEqualTo(Arrays.copyOfRange(DATA, 5, 100));
    }

    @Test
    void aCopyThatATrimFencesGetsANewLease() {
        put("source");
        Set<StreamId> stream = streams("source");
        HistoryTrim.append(gateway.placement().metadata(), Duration.ZERO, "test");

        long trimmedMs = System.currentTimeMillis();
        Awaitility.await().until(() -> System.currentTimeMillis() > trimmedMs);

        copy("source", "source", b -> b.metadataDirective("REPLACE"));

        assertThat(streams("source")).isEqualTo(stream);
        assertThat(get("source", null)).isEqualTo(DATA);
    }

    private void put(String key) {
        s3.putObject(
                b -> b.bucket(BUCKET).key(key).checksumAlgorithm(ChecksumAlgorithm.CRC32),
                RequestBody.fromBytes(DATA));
    }

    /** Returns the ETag. */
    private String putInParts(String key) {
        String upload = start(key, ChecksumAlgorithm.CRC32);
        List<CompletedPart> parts = new ArrayList<>();
        for (int from = 0; from < DATA.length; from += PART) {
            int number = parts.size() + 1;
            var part =
                    s3.uploadPart(
                            b ->
                                    b.bucket(BUCKET)
                                            .key(key)
                                            .uploadId(upload)
                                            .partNumber(number)
                                            .checksumAlgorithm(ChecksumAlgorithm.CRC32),
                            RequestBody.fromBytes(
                                    Arrays.copyOfRange(
                                            DATA, from, Math.min(DATA.length, from + PART))));
            parts.add(
                    CompletedPart.builder()
                            .partNumber(number)
                            .eTag(part.eTag())
                            .checksumCRC32(part.checksumCRC32())
                            .build());
        }
        return complete(key, upload, parts);
    }

    /** Copies the ranges between consecutive offsets as parts, and completes the upload. */
    private List<CopyPartResult> copyInParts(
            String from, String to, @Nullable ChecksumAlgorithm algorithm, int... cuts) {
        String upload = start(to, algorithm);
        List<CopyPartResult> results = new ArrayList<>();
        List<CompletedPart> parts = new ArrayList<>();
        for (int i = 1; i < cuts.length; i++) {
            int number = i;
            CopyPartResult part =
                    s3.uploadPartCopy(b ->
                                    b.sourceBucket(BUCKET)
                                            .sourceKey(from)
                                            .destinationBucket(BUCKET)
                                            .destinationKey(to)
                                            .uploadId(upload)
                                            .partNumber(number)
                                            .copySourceRange(
                                                    "bytes="
                                                            + cuts[number - 1]
                                                            + "-"
                                                            + (cuts[number] - 1)))
                            .copyPartResult();
            results.add(part);
            parts.add(
                    CompletedPart.builder()
                            .partNumber(number)
                            .eTag(part.eTag())
                            .checksumCRC32(part.checksumCRC32())
                            .build());
        }
        complete(to, upload, parts);
        return results;
    }

    private String start(String key, @Nullable ChecksumAlgorithm algorithm) {
        return s3.createMultipartUpload(b -> b.bucket(BUCKET).key(key).checksumAlgorithm(algorithm))
                .uploadId();
    }

    private String complete(String key, String upload, List<CompletedPart> parts) {
        return s3.completeMultipartUpload(b ->
                        b.bucket(BUCKET)
                                .key(key)
                                .uploadId(upload)
                                .multipartUpload(m -> m.parts(parts)))
                .eTag();
    }

    private CopyObjectResult copy(
            String from, String to, Consumer<CopyObjectRequest.Builder> more) {
        return s3.copyObject(b ->
                        more.accept(
                                b.sourceBucket(BUCKET)
                                        .sourceKey(from)
                                        .destinationBucket(BUCKET)
                                        .destinationKey(to)))
                .copyObjectResult();
    }

    /** The SDK verifies the checksum of a whole object. */
    private byte[] get(String key, @Nullable String range) {
        return s3.getObjectAsBytes(
                        b -> b.bucket(BUCKET).key(key).range(range).checksumMode("ENABLED"))
                .asByteArrayUnsafe();
    }

    private Set<StreamId> streams(String key) {
        var row =
                metadata.object(metadata.bucket(BUCKET).orElseThrow().bucket(), key).orElseThrow();
        return ((Streamed) row.version().body())
                .streams().stream().map(StreamManifest::stream).collect(Collectors.toSet());
    }

    private static String md5(int from, int to) throws NoSuchAlgorithmException {
        return '"'
                + HexFormat.of()
                        .formatHex(
                                MessageDigest.getInstance("MD5")
                                        .digest(Arrays.copyOfRange(DATA, from, to)))
                + '"';
    }

    private static String crc32(int from, int to) {
        CRC32 crc = new CRC32();
        crc.update(DATA, from, to - from);
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }
}
