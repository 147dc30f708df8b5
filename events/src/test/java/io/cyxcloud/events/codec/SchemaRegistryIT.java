package io.cyxcloud.events.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.chunk.ChunkEvent;
import io.cyxcloud.events.chunk.ChunkEvent.QuorumSatisfied;
import io.cyxcloud.events.codec.SchemaBundle.Version;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests against a real Apicurio Registry, which {@code -Pregistry} downloads. */
@EnabledIfSystemProperty(
        named = "registry.home",
        matches = ".+",
        disabledReason = "it downloads 158 MB: mvn verify -Pregistry -pl events")
class SchemaRegistryIT {
    private static final Duration START_MAX = Duration.ofMinutes(3);
    private static final ChunkEvent EVENT =
            new QuorumSatisfied(new ChunkId(new StreamId(new UUID(1, 2)), 3), 11);

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static Process server;
    private static URI url;

    @BeforeAll
    static void start() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        url = URI.create("http://127.0.0.1:" + port);
        server =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx300m",
                                "-Dquarkus.http.host=127.0.0.1",
                                "-Dquarkus.http.port=" + port,
                                "-jar",
                                "quarkus-run.jar")
                        .directory(Path.of(System.getProperty("registry.home")).toFile())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        Awaitility.await("the registry")
                .atMost(START_MAX)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> get("/system/info").contains("Apicurio"));
    }

    @AfterAll
    static void stop() {
        server.destroy();
    }

    @Test
    void resolvesSchemasForExternalReadersAndFromNewerWriters() throws Exception {
        SchemaBundle bundle = SchemaBundle.load();
        SchemaRegistry registry = new SchemaRegistry(url);
        List<Version> before = // the schemas of an earlier software version
                bundle.versions().stream().limit(bundle.size() / 2).toList();
        assertThat(registry.publish(before)).isEqualTo(before.size());
        assertThat(registry.publish(bundle)).isEqualTo(bundle.size() - before.size());
        assertThat(registry.publish(bundle)).as("again").isZero();

        GenericRecord external =
                readAsExternalConsumer(
                        new EventSerde<>(ChunkEvent.class).serializer().serialize("t", EVENT));
        assertThat(external.getSchema().getName()).isEqualTo("QuorumSatisfied");
        assertThat(external.get("storedCount")).isEqualTo(11);

        AvroCodec<ChunkEvent> codec = new AvroCodec<>(ChunkEvent.class, bundle);
        byte[] newer = encodeWithNewerSchema(external);
        assertThatThrownBy(() -> codec.decode(newer)).isInstanceOf(UnknownSchemaException.class);
        bundle.setFallbackSources(List.of(registry));
        assertThat(codec.decode(newer)).isEqualTo(EVENT);
    }

    /** Decodes a record using only the registry and the Avro library. */
    private static GenericRecord readAsExternalConsumer(byte[] bytes) throws Exception {
        ByteBuffer record = ByteBuffer.wrap(bytes);
        assertThat(record.get()).isZero();
        Schema schema = new Schema.Parser().parse(get("/ids/contentIds/" + record.getInt()));
        return new GenericDatumReader<GenericRecord>(schema)
                .read(
                        null,
                        DecoderFactory.get()
                                .binaryDecoder(bytes, record.position(), record.remaining(), null));
    }

    /** Encodes the record with an extra field, under an id that the registry assigned. */
    private static byte[] encodeWithNewerSchema(GenericRecord record) throws Exception {
        String more = "\"fields\":[{\"name\":\"mood\",\"type\":\"string\",\"default\":\"\"},";
        String newer = record.getSchema().toString().replaceFirst("\"fields\":\\[", more);
        GenericRecord written = new GenericData.Record(new Schema.Parser().parse(newer));
        record.getSchema()
                .getFields()
                .forEach(field -> written.put(field.name(), record.get(field.name())));
        written.put("mood", "good");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(ByteBuffer.allocate(5).put((byte) 0).putInt(register(newer)).array());
        var encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
        new GenericDatumWriter<GenericRecord>(written.getSchema()).write(written, encoder);
        encoder.flush();
        return bytes.toByteArray();
    }

    /** Registers a schema through the regular client API. */
    private static int register(String schema) throws IOException, InterruptedException {
        String body =
                "{\"artifactType\":\"AVRO\",\"firstVersion\":{\"content\":{\"contentType\":"
                        + "\"application/json\",\"content\":\""
                        + schema.replace("\\", "\\\\").replace("\"", "\\\"")
                        + "\"}}}";
        String response =
                HTTP.send(
                                HttpRequest.newBuilder(api("/groups/newer/artifacts"))
                                        .header("Content-Type", "application/json")
                                        .POST(BodyPublishers.ofString(body))
                                        .build(),
                                BodyHandlers.ofString())
                        .body();
        Matcher id = Pattern.compile("\"contentId\":(\\d+)").matcher(response);
        assertThat(id.find()).as(response).isTrue();
        return Integer.parseInt(id.group(1));
    }

    private static String get(String path) throws IOException, InterruptedException {
        return HTTP.send(HttpRequest.newBuilder(api(path)).build(), BodyHandlers.ofString()).body();
    }

    private static URI api(String path) {
        return URI.create(url + "/apis/registry/v3" + path);
    }
}
