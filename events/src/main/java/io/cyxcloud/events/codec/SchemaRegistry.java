package io.cyxcloud.events.codec;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.codec.SchemaBundle.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaParseException;

/**
 * Client for an optional Apicurio Registry. Publishes the bundled schemas under the ids that
 * records already carry, so that external consumers can resolve them. Writers do not need the
 * registry. Thread-safe.
 *
 * <p>A registry assigns its own ids but preserves imported ones. The schemas are therefore
 * published as an import, from which the registry takes those that it lacks.
 */
public final class SchemaRegistry implements SchemaSource {
    private static final String GROUP = "cyxcloud";
    private static final String API = "/apis/registry/v3";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern COUNT = Pattern.compile("\"count\"\\s*:\\s*(\\d{1,9})");

    private final String api;
    private final HttpClient http = HttpClient.newBuilder().connectTimeout(CONNECT_TIMEOUT).build();

    /**
     * Creates a client that connects on first use.
     *
     * @param url base URL, such as {@code http://127.0.0.1:8080}
     */
    public SchemaRegistry(URI url) {
        String text = url.toString().replaceAll("/+$", "");
        this.api = text.endsWith(API) ? text : text + API;
    }

    /**
     * Publishes the bundled schemas that the registry lacks.
     *
     * @return the number of schemas that were missing
     * @throws RegistryUnavailableException if the registry does not respond or rejects the import
     */
    public int publish(SchemaBundle bundle) {
        return publish(bundle.versions());
    }

    int publish(Collection<Version> versions) {
        int missingCount = versions.size() - count();
        if (missingCount <= 0) {
            return 0; // a surplus comes from newer software, whose bundle includes these schemas
        }
        send(
                HttpRequest.newBuilder(URI.create(api + "/admin/import?requireEmptyRegistry=false"))
                        .header("Content-Type", "application/zip")
                        .header("X-Registry-Preserve-ContentId", "true")
                        .header("X-Registry-Preserve-GlobalId", "false")
                        .POST(BodyPublishers.ofByteArray(archive(versions))));
        return missingCount;
    }

    @Override
    public Optional<Schema> find(int id) {
        HttpResponse<String> response =
                execute(HttpRequest.newBuilder(URI.create(api + "/ids/contentIds/" + id)).GET());
        if (response.statusCode() == 404) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Schema.Parser().parse(checked(response).body()));
        } catch (SchemaParseException e) {
            return Optional.empty(); // not an Avro schema, so it belongs to another application
        }
    }

    private int count() {
        String found =
                send(HttpRequest.newBuilder(
                                        URI.create(
                                                api + "/search/versions?limit=1&groupId=" + GROUP))
                                .GET())
                        .body();
        Matcher count = COUNT.matcher(found);
        return count.find() ? Integer.parseInt(count.group(1)) : 0;
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return checked(execute(request));
    }

    private HttpResponse<String> checked(HttpResponse<String> response) {
        if (response.statusCode() / 100 != 2) {
            throw new RegistryUnavailableException(
                    "%s returned status %d: %s"
                            .formatted(
                                    response.uri(),
                                    response.statusCode(),
                                    response.body().lines().findFirst().orElse("")),
                    null);
        }
        return response;
    }

    private HttpResponse<String> execute(HttpRequest.Builder request) {
        try {
            return http.send(request.timeout(RESPONSE_TIMEOUT).build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw new RegistryUnavailableException(api + " did not respond: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryUnavailableException(api + ": interrupted", e);
        }
    }

    /** Builds an archive of the schemas in the registry's export format. */
    private static byte[] archive(Collection<Version> versions) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            entry(
                    zip,
                    "cyxcloud.Manifest.json",
                    "{\"systemVersion\":\"3.0.0\",\"exportVersion\":\"3.0\",\"exportedOn\":0}");
            entry(
                    zip,
                    "groups/" + GROUP + ".Group.json",
                    "{\"groupId\":\"%s\",\"createdOn\":0,\"modifiedOn\":0}".formatted(GROUP));
            for (Version version : versions) {
                add(zip, version);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void add(ZipOutputStream zip, Version version) throws IOException {
        String content = version.schema().toString();
        String hash = MessageDigests.sha256Hex(content);
        int id = SchemaBundle.idOf(version.schema());
        String artifact = "groups/" + GROUP + "/artifacts/" + version.name();
        entry(
                zip,
                "content/" + hash + ".Content.json",
                """
                {"contentId":%d,"canonicalHash":"%s","contentHash":"%s","artifactType":"AVRO",\
                "contentType":"application/json"}\
                """
                        .formatted(id, hash, hash));
        entry(zip, "content/" + hash + ".Content.data", content);
        if (version.number() == 1) {
            entry(
                    zip,
                    artifact + "/MetaData.Artifact.json",
                    """
                    {"groupId":"%s","artifactId":"%s","artifactType":"AVRO","createdOn":0,\
                    "modifiedOn":0}\
                    """
                            .formatted(GROUP, version.name()));
        }
        entry(
                zip,
                artifact + "/versions/" + version.number() + ".ArtifactVersion.json",
                """
                {"groupId":"%s","artifactId":"%s","version":"%d","versionOrder":%d,\
                "state":"ENABLED","createdOn":0,"modifiedOn":0,"globalId":%d,"contentId":%d}\
                """
                        .formatted(
                                GROUP, version.name(), version.number(), version.number(), id, id));
    }

    private static void entry(ZipOutputStream zip, String name, String content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content.getBytes(StandardCharsets.UTF_8));
        zip.closeEntry();
    }
}
