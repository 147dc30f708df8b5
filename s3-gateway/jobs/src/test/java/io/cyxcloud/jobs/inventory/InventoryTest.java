package io.cyxcloud.jobs.inventory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBuckets;
import io.cyxcloud.placement.api.row.BucketRow;
import io.cyxcloud.s3.MemoryBackend;
import io.cyxcloud.s3.TestGateways;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.inventory.core.BucketInventories;
import io.cyxcloud.s3.inventory.core.InventorySchedule;
import io.cyxcloud.s3.inventory.core.InventorySchedule.DueReport;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests inventory configurations and the delivery of inventories to another bucket. */
class InventoryTest {
    private static final BucketId SOURCE = new BucketId(new UUID(0, 1));
    private static final BucketId TARGET = new BucketId(new UUID(0, 2));
    private static final String PUBLIC_POLICY =
            """
            {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:*",
             "Resource": ["arn:aws:s3:::NAME", "arn:aws:s3:::NAME/*"]}]}\
            """;
    private static final String CONFIGURATION =
            """
            <InventoryConfiguration><Destination><S3BucketDestination>
            <Bucket>arn:aws:s3:::%s</Bucket><Format>CSV</Format><Prefix>p</Prefix>
            </S3BucketDestination></Destination><IsEnabled>true</IsEnabled><Id>all</Id>
            <IncludedObjectVersions>Current</IncludedObjectVersions>
            <OptionalFields><Field>EncryptionStatus</Field><Field>Size</Field></OptionalFields>
            <Schedule><Frequency>Daily</Frequency></Schedule></InventoryConfiguration>\
            """;

    @TempDir private Path directory;
    private final Metadata metadata = new InMemoryPlacement().metadata();
    private Backend backend;
    private S3Dispatcher gateway;

    @BeforeEach
    void start() throws IOException {
        metadata.execute(new CreateBucket(command(), "stock", SOURCE, "o", "", 0));
        metadata.execute(new CreateBucket(command(), "lists", TARGET, "o", "", 0));
        for (Map.Entry<String, BucketId> bucket :
                Map.of("stock", SOURCE, "lists", TARGET).entrySet()) {
            String name = bucket.getKey();
            Bytes policy = bytes(PUBLIC_POLICY.replace("NAME", name));
            metadata.execute(
                    new ConfigureBucket(
                            command(), name, BucketSetting.POLICY, policy, 0, bucket.getValue()));
        }
        backend = MemoryBackend.of(metadata, directory.resolve("kek"), false);
        gateway = TestGateways.dispatcher(new Addressing(List.of("localhost"), List.of()), backend);
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }

    private static Bytes bytes(String text) {
        return Bytes.copyOf(text.getBytes(StandardCharsets.UTF_8));
    }

    private Reply send(String method, String path, String body) throws IOException {
        return gateway.dispatch(
                RequestHead.of(method, path, Headers.of(Map.of("host", "localhost"))),
                MemoryBackend.body(body),
                new Peer("10.0.0.1", false),
                new RequestContext("id"));
    }

    private String text(String path) throws IOException {
        return ((Reply.Document) send("GET", path, "")).text();
    }

    private byte[] get(String key) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ((Reply.Content) send("GET", "/lists/" + key, ""))
                .body()
                .writeTo(part -> {
                    part.readBytes(out, part.readableBytes());
                    part.release();
                });
        return out.toByteArray();
    }

    private void assertRejected(String method, String path, String body, S3Error error) {
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> send(method, path, body))
                .satisfies(e -> assertThat(e.error()).isEqualTo(error));
    }

    @Test
    void configurationsArePutReadAndDeleted() throws IOException {
        String requested = CONFIGURATION.formatted("lists");
        assertRejected("GET", "/stock?inventory&id=all", "", S3Error.NO_SUCH_CONFIGURATION);
        assertRejected("PUT", "/stock?inventory&id=other", requested, S3Error.INVALID_ARGUMENT);
        assertRejected(
                "PUT",
                "/stock?inventory&id=all",
                CONFIGURATION.formatted("nowhere"),
                S3Error.INVALID_S3_DESTINATION_BUCKET);
        assertThat(send("PUT", "/stock?inventory&id=all", requested).status()).isEqualTo(200);
        assertThat(text("/stock?inventory&id=all")).contains("<Id>all</Id>");
        assertThat(text("/stock?inventory"))
                .contains("<Id>all</Id>", "<IsTruncated>false</IsTruncated>");
        assertThat(send("DELETE", "/stock?inventory&id=all", "").status()).isEqualTo(204);
        assertRejected("DELETE", "/stock?inventory&id=all", "", S3Error.NO_SUCH_CONFIGURATION);
        assertThat(text("/stock?inventory")).doesNotContain("<Id>");
    }

    /**
     * Uses more keys than fit on one listing page, with bodies small enough to be stored inline.
     */
    @Test
    void anInventoryHasALineForEachObjectAndAManifestThatNamesItsFiles() throws Exception {
        int count = 1_234;
        for (int i = 0; i < count; i++) {
            assertThat(send("PUT", "/stock/a%20b/" + i, "x".repeat(i % 7)).status()).isEqualTo(200);
        }
        assertThat(
                        send("PUT", "/stock?inventory&id=all", CONFIGURATION.formatted("lists"))
                                .status())
                .isEqualTo(200);
        DueReport due = due();
        InventoryWriter inventories = new InventoryWriter(backend);
        inventories.write(due);
        inventories.write(due); // a no-op, because the inventory exists
        List<String> keys =
                text("/lists?list-type=2")
                        .lines()
                        .flatMap(line -> List.of(line.split("<Key>")).stream().skip(1))
                        .map(part -> part.substring(0, part.indexOf('<')))
                        .toList();
        assertThat(keys)
                .satisfiesExactly(
                        key ->
                                assertThat(key)
                                        .matches("p/stock/all/....-..-..T..-..Z/manifest.checksum"),
                        key ->
                                assertThat(key)
                                        .matches("p/stock/all/....-..-..T..-..Z/manifest.json"),
                        key -> assertThat(key).matches("p/stock/all/data/.*\\.csv\\.gz"));
        byte[] manifest = get(keys.get(1));
        assertThat(new String(get(keys.get(0)), StandardCharsets.UTF_8)).isEqualTo(md5(manifest));
        JsonNode manifestJson = Json.MAPPER.readTree(manifest);
        assertThat(manifestJson.path("fileSchema").asText())
                .isEqualTo("Bucket, Key, Size, EncryptionStatus");
        assertThat(manifestJson.path("destinationBucket").asText()).isEqualTo("arn:aws:s3:::lists");
        JsonNode file = manifestJson.path("files").path(0);
        byte[] data = get(file.path("key").asText());
        assertThat(file.path("size").asLong()).isEqualTo(data.length);
        assertThat(file.path("MD5checksum").asText()).isEqualTo(md5(data));
        List<String> lines;
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(data))) {
            lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
        assertThat(lines)
                .hasSize(count)
                .contains("\"stock\",\"a%20b/1000\",\"" + 1_000 % 7 + "\",\"SSE-S3\"");
    }

    @Test
    void anAvroFileHasTheColumnsWithTheirTypes() throws Exception {
        assertThat(send("PUT", "/stock/a%20b", "12345").status()).isEqualTo(200);
        String requested = CONFIGURATION.formatted("lists").replace(">CSV<", ">Avro<");
        assertThat(send("PUT", "/stock?inventory&id=all", requested).status()).isEqualTo(200);
        assertThat(text("/stock?inventory&id=all")).contains("<Format>Avro</Format>");
        new InventoryWriter(backend).write(due());
        String listing = text("/lists?list-type=2");
        int end = listing.indexOf(".avro") + 5;
        String key = listing.substring(listing.lastIndexOf("<Key>", end) + 5, end);
        try (DataFileStream<GenericRecord> rows =
                new DataFileStream<>(
                        new ByteArrayInputStream(get(key)), new GenericDatumReader<>())) {
            GenericRecord row = rows.next();
            assertThat(row.get("Key")).hasToString("a b");
            assertThat(row.get("Size")).isEqualTo(5L);
            assertThat(rows.hasNext()).isFalse();
        }
    }

    @Test
    void anEventHoldIsReportedWithItsDateAtTheSnapshot() throws Exception {
        send(
                "PUT",
                "/stock?versioning",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        send(
                "PUT",
                "/stock?object-lock",
                """
                <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>
                <DefaultRetention><Mode>GOVERNANCE</Mode><DefaultEventHold><Days>7</Days>
                </DefaultEventHold></DefaultRetention></Rule></ObjectLockConfiguration>
                """);
        send("PUT", "/stock/k", "x");
        String requested =
                CONFIGURATION
                        .formatted("lists")
                        .replace(">Current<", ">All<")
                        .replace(
                                "<Field>EncryptionStatus</Field>",
                                "<Field>ObjectLockEventHoldDuration</Field>"
                                        + "<Field>ObjectLockEventHoldStatus</Field>"
                                        + "<Field>ObjectLockRetainUntilDate</Field>");
        send("PUT", "/stock?inventory&id=all", requested);
        DueReport due = due();
        new InventoryWriter(backend).write(due);
        String key = text("/lists?list-type=2").replaceAll("(?s).*<Key>([^<]*\\.gz)<.*", "$1");
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(get(key)))) {
            String until = IsoTime.format(due.atMs() + Duration.ofDays(7).toMillis());
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .endsWith("\"" + until + "\",\"ON\",\"7\"\n");
        }
    }

    private DueReport due() {
        BucketInventories stored =
                BucketInventories.decode(
                        metadata.setting("stock", BucketSetting.INVENTORY)
                                .orElseThrow()
                                .document());
        assertThat(
                        metadata.buckets(
                                        new FindBuckets(
                                                "", "", null, 9, InventorySchedule.INDEX_KEY))
                                .rows())
                .extracting(BucketRow::name)
                .contains("stock");
        return InventorySchedule.latest(SOURCE, "stock", stored, System.currentTimeMillis())
                .getFirst();
    }

    private static String md5(byte[] bytes) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
    }
}
