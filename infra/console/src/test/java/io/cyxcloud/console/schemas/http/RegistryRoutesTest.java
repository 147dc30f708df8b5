package io.cyxcloud.console.schemas.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.console.schemas.SchemaCatalog;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.object.ObjectEvent;
import io.cyxcloud.events.value.RequestOrigin;
import io.cyxcloud.events.value.SystemBucket;
import io.cyxcloud.events.value.VersionId;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.DecoderFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class RegistryRoutesTest {
    private static final String SUBJECT =
            "/subjects/io.cyxcloud.events.avro.ObjectDeleted/versions";
    private static final Vertx VERTX = Vertx.vertx();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static int port;

    @BeforeAll
    static void start() {
        Router router = Router.router(VERTX);
        RegistryRoutes.addTo(router);
        port =
                VERTX.createHttpServer()
                        .requestHandler(router)
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
    }

    @AfterAll
    static void stop() {
        HTTP.close();
        VERTX.close().await();
    }

    @Test
    void theIdInARecordGivesASchemaThatDecodesIt() throws Exception {
        var event =
                new ObjectEvent.ObjectDeleted(
                        SystemBucket.ID,
                        "k",
                        new VersionId(new UUID(1, 2)),
                        3,
                        0,
                        RequestOrigin.system("lifecycle", "photos"));
        byte[] value = AvroCodec.strict(ObjectEvent.class).encode(event);
        assertThat(value[0]).as("magic byte").isZero();
        int id = ByteBuffer.wrap(value).getInt(1);

        Schema schema =
                new Schema.Parser().parse(get("/schemas/ids/" + id).path("schema").asText());
        GenericRecord record =
                new GenericDatumReader<GenericRecord>(schema)
                        .read(
                                null,
                                DecoderFactory.get()
                                        .binaryDecoder(value, 5, value.length - 5, null));
        assertThat(((GenericRecord) record.get("origin")).get("bucketName")).hasToString("photos");

        JsonNode latest = get(SUBJECT + "/latest");
        assertThat(latest.path("id").asInt()).isEqualTo(id);
        assertThat(get(SUBJECT + "/" + latest.path("version"))).isEqualTo(latest);
        assertThat(get(SUBJECT)).hasSize(latest.path("version").asInt());
        assertThat(get(SUBJECT + "/latest/schema").path("name").asText())
                .isEqualTo("ObjectDeleted");
        assertThat(get("/schemas/ids/" + id + "/versions").at("/0/subject"))
                .isEqualTo(latest.path("subject"));
    }

    @Test
    void describesItself() throws Exception {
        assertThat(get("/schemas/types")).hasToString("[\"AVRO\"]");
        assertThat(get("/config").path("compatibilityLevel").asText()).isEqualTo("FULL_TRANSITIVE");
        assertThat(get("/subjects")).hasSameSizeAs(SchemaCatalog.bundled().subjects());
        assertThat(get("/subjects?offset=1&limit=2"))
                .containsExactly(get("/subjects").get(1), get("/subjects").get(2));
    }

    @Test
    void errorsHaveTheCodesOfTheApi() throws Exception {
        assertError("GET", "/schemas/ids/1", 404, 40403);
        assertError("GET", "/schemas/ids/x", 404, 40403);
        assertError("GET", "/subjects/none/versions", 404, 40401);
        assertError("GET", SUBJECT + "/999", 404, 40402);
        assertError("GET", SUBJECT + "/0", 422, 42202);
        assertError("GET", "/subjects?limit=x", 400, 400);
        assertError("GET", "/other", 404, 404);
        assertError("POST", SUBJECT, 422, 42205);
        assertError("PUT", "/config", 422, 42205);
        assertError("DELETE", SUBJECT + "/1", 422, 42205);
    }

    private static void assertError(String method, String path, int status, int code)
            throws Exception {
        JsonNode error = send(method, path, status);
        assertThat(error.path("error_code").asInt()).as(path).isEqualTo(code);
        assertThat(error.path("message").asText()).isNotBlank();
    }

    private static JsonNode get(String path) throws Exception {
        return send("GET", path, 200);
    }

    private static JsonNode send(String method, String path, int status) throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/registry" + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s %s", method, path).isEqualTo(status);
        return Json.MAPPER.readTree(response.body());
    }
}
