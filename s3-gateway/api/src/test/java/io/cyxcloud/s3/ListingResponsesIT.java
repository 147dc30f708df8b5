package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.RawHttp.Response;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlElement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** The four listings treat markers, times and encoding alike, and as S3 does. */
class ListingResponsesIT {
    private static final List<String> KEYS =
            List.of("a", "d/1", "d/2", "d/e/1", "d/e/2", "d/f", "e--1", "e--2", "f +1", "f x");

    /** Each listing's query, ending with the name of its marker. */
    private static final List<String> LISTINGS =
            List.of(
                    "marker",
                    "list-type=2&start-after",
                    "versions&key-marker",
                    "uploads&key-marker");

    private final LoopbackGateway gateway;
    private final S3Client s3;
    private final RawHttp http;

    ListingResponsesIT(@TempDir Path directory) throws IOException {
        gateway = new LoopbackGateway(directory);
        s3 = gateway.client();
        http = new RawHttp(gateway);
        s3.createBucket(b -> b.bucket("bucket"));
        for (String key : KEYS) {
            s3.putObject(b -> b.bucket("bucket").key(key), RequestBody.empty());
            s3.createMultipartUpload(b -> b.bucket("bucket").key(key));
        }
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    /** S3's rule: a result is listed if it sorts after the marker. */
    @Test
    void aMarkerSkipsEveryResultThatDoesNotSortAfterIt() {
        List<String> markers = new ArrayList<>(KEYS);
        markers.addAll(List.of("", "d", "d/", "d/0", "d/9", "d/e/", "d/e/0", "e--", "z"));
        for (String listing : LISTINGS) {
            for (String prefix : List.of("", "d/")) {
                for (String delimiter : List.of("/", "--")) {
                    for (String marker : markers) {
                        String query =
                                "%s=%s&prefix=%s&delimiter=%s"
                                        .formatted(
                                                listing,
                                                UriCodec.encode(marker),
                                                prefix,
                                                delimiter);
                        assertThat(results(list(query)))
                                .as(query)
                                .isEqualTo(expected(prefix, delimiter, marker));
                    }
                }
            }
        }
    }

    @Test
    void aSecondMarkerInsideACommonPrefixSkipsItToo() {
        String id =
                s3.listMultipartUploads(b -> b.bucket("bucket").prefix("d/1"))
                        .uploads()
                        .getFirst()
                        .uploadId();
        for (String second :
                List.of("versions&version-id-marker=null", "uploads&upload-id-marker=" + id)) {
            assertThat(results(list(second + "&key-marker=d/1&delimiter=/")))
                    .isEqualTo(expected("", "/", "d/1"));
        }
    }

    @Test
    void timesAreWholeSecondsAsInLastModified() {
        for (String listing : LISTINGS) {
            assertThat(http.signed("GET /bucket?" + listing + "=", "").body())
                    .containsPattern(":\\d\\d\\.000Z")
                    .doesNotContainPattern(":\\d\\d\\.(?!000Z)");
        }
        assertThat(s3.listObjectsV2(b -> b.bucket("bucket")).contents().getFirst().lastModified())
                .isEqualTo(s3.headObject(b -> b.bucket("bucket").key("a")).lastModified());
    }

    @Test
    void urlEncodingCoversEveryElementWithAKey() {
        for (String listing : LISTINGS) {
            String query =
                    "=f%20&prefix=f%20&delimiter=%2B&max-keys=1&max-uploads=1&encoding-type=url";
            XmlElement page = list(listing + query);
            assertThat(page.childText("EncodingType")).isEqualTo("url");
            assertThat(results(page)).containsExactly("f%20%2B");
            assertThat(page.children())
                    .extracting(XmlElement::text)
                    .noneMatch(text -> text.matches(".*[ +].*"));
        }
    }

    private XmlElement list(String query) {
        Response response = http.signed("GET /bucket?" + query, "");
        if (query.startsWith("uploads")) {
            return response.xml("ListMultipartUploadsResult");
        }
        return response.xml(
                query.startsWith("versions") ? "ListVersionsResult" : "ListBucketResult");
    }

    private static List<String> results(XmlElement page) {
        return page.children().stream()
                .flatMap(child ->
                        Stream.concat(child.all("Key").stream(), child.all("Prefix").stream()))
                .map(XmlElement::text)
                .sorted()
                .toList();
    }

    private static List<String> expected(String prefix, String delimiter, String marker) {
        return KEYS.stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> {
                    int at = key.indexOf(delimiter, prefix.length());
                    return at < 0 ? key : key.substring(0, at + delimiter.length());
                })
                .filter(result -> result.compareTo(marker) > 0)
                .distinct()
                .sorted()
                .toList();
    }
}
