package io.cyxcloud.e2e.s3;

import static io.cyxcloud.testkit.cluster.TestBucketClient.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/** Tests CORS as a browser uses it. */
@ExtendWith(SharedCluster.class)
class CorsIT {
    private static final String ORIGIN = "https://app.example.com";

    private final TestCluster cluster;
    private final S3AsyncClient s3;
    private final String bucket;

    CorsIT(TestCluster cluster, TestBucketClient objects) {
        this.cluster = cluster;
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    @Test
    void rulesGovernPreflightsAndResponses() throws IOException, InterruptedException {
        try (HttpClient browser = HttpClient.newHttpClient()) {
            URI object = cluster.endpoint().resolve("/" + bucket + "/page");
            assertRejected(404, () -> s3.getBucketCors(b -> b.bucket(bucket)).join());
            assertThat(preflight(browser, object, "PUT").statusCode()).isEqualTo(403);

            CORSRule rule =
                    CORSRule.builder()
                            .allowedOrigins("https://*.example.com")
                            .allowedMethods("GET", "PUT")
                            .allowedHeaders("content-*")
                            .exposeHeaders("ETag")
                            .maxAgeSeconds(60)
                            .build();
            s3.putBucketCors(b -> b.bucket(bucket).corsConfiguration(c -> c.corsRules(rule)))
                    .join();
            assertThat(s3.getBucketCors(b -> b.bucket(bucket)).join().corsRules())
                    .containsExactly(rule);

            HttpResponse<String> allowed = preflight(browser, object, "PUT");
            assertThat(allowed.statusCode()).isEqualTo(200);
            assertThat(header(allowed, "Access-Control-Allow-Origin")).isEqualTo(ORIGIN);
            assertThat(header(allowed, "Access-Control-Allow-Headers")).isEqualTo("content-type");
            assertThat(header(allowed, "Access-Control-Max-Age")).isEqualTo("60");
            assertThat(preflight(browser, object, "DELETE").statusCode()).isEqualTo(403);

            URI signed = signed("page");
            // Error responses need CORS headers too.
            HttpResponse<String> missing = get(browser, signed);
            assertThat(missing.statusCode()).isEqualTo(404);
            assertThat(header(missing, "Access-Control-Allow-Origin")).isEqualTo(ORIGIN);
            s3.putObject(b -> b.bucket(bucket).key("page"), AsyncRequestBody.fromString("hello"))
                    .join();
            HttpResponse<String> found = get(browser, signed);
            assertThat(found.body()).isEqualTo("hello");
            assertThat(header(found, "Access-Control-Expose-Headers")).isEqualTo("ETag");

            s3.deleteBucketCors(b -> b.bucket(bucket)).join();
            assertThat(preflight(browser, object, "PUT").statusCode()).isEqualTo(403);
            assertThat(header(get(browser, signed), "Access-Control-Allow-Origin")).isNull();
        }
    }

    private URI signed(String key) {
        try (S3Presigner presigner =
                S3Presigner.builder()
                        .endpointOverride(cluster.endpoint())
                        .region(Region.US_EAST_1)
                        .credentialsProvider(cluster.credentials())
                        .serviceConfiguration(
                                S3Configuration.builder().pathStyleAccessEnabled(true).build())
                        .build()) {
            return URI.create(
                    presigner
                            .presignGetObject(p ->
                                    p.signatureDuration(Duration.ofMinutes(5))
                                            .getObjectRequest(g -> g.bucket(bucket).key(key)))
                            .url()
                            .toString());
        }
    }

    private static HttpResponse<String> preflight(HttpClient browser, URI object, String method)
            throws IOException, InterruptedException {
        return browser.send(
                HttpRequest.newBuilder(object)
                        .method("OPTIONS", BodyPublishers.noBody())
                        .header("Origin", ORIGIN)
                        .header("Access-Control-Request-Method", method)
                        .header("Access-Control-Request-Headers", "content-type")
                        .build(),
                BodyHandlers.ofString());
    }

    private static HttpResponse<String> get(HttpClient browser, URI uri)
            throws IOException, InterruptedException {
        return browser.send(
                HttpRequest.newBuilder(uri).header("Origin", ORIGIN).build(),
                BodyHandlers.ofString());
    }

    private static @Nullable String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse(null);
    }
}
