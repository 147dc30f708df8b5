package io.cyxcloud.e2e.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.support.RawConnection;
import io.cyxcloud.testkit.cluster.SharedCluster;
import io.cyxcloud.testkit.cluster.TestBucketClient;
import io.cyxcloud.testkit.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.core.async.AsyncRequestBody;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/** Tests static website hosting. */
@ExtendWith(SharedCluster.class)
class WebsiteIT {
    private final URI endpoint;
    private final S3AsyncClient s3;
    private final String bucket;

    WebsiteIT(TestCluster cluster, TestBucketClient objects) {
        this.endpoint = cluster.endpoint();
        this.s3 = objects.client();
        this.bucket = objects.name();
    }

    /** Requests website pages as a browser does, with the bucket in the host name. */
    @Test
    void servesIndexRedirectAndErrorPages() throws IOException {
        s3.putBucketWebsite(b ->
                        b.bucket(bucket)
                                .websiteConfiguration(c ->
                                        c.indexDocument(i -> i.suffix("index.html"))
                                                .errorDocument(e -> e.key("oops.html"))))
                .join();
        s3.putBucketPolicy(b ->
                        b.bucket(bucket)
                                .policy(
                                        """
                                        {"Statement": [{"Effect": "Allow", "Principal": "*",
                                         "Action": ["s3:GetObject", "s3:ListBucket"],
                                         "Resource": ["arn:aws:s3:::%1$s", "arn:aws:s3:::%1$s/*"]}]}
                                        """
                                                .formatted(bucket)))
                .join();
        for (String page : List.of("docs/index.html", "oops.html")) {
            s3.putObject(
                            b -> b.bucket(bucket).key(page).contentType("text/html"),
                            AsyncRequestBody.fromString("<p>" + page))
                    .join();
        }
        try (RawConnection browser = new RawConnection(endpoint)) {
            RawConnection.RawResponse page = visit(browser, "/docs/");
            assertThat(page.status()).isEqualTo(200);
            assertThat(page.headers()).containsIgnoringCase("\r\ncontent-type: text/html\r\n");
            assertThat(page.body()).isEqualTo("<p>docs/index.html");
            RawConnection.RawResponse directory = visit(browser, "/docs");
            assertThat(directory.status()).isEqualTo(302);
            assertThat(directory.headers()).containsIgnoringCase("\r\nlocation: /docs/\r\n");
            RawConnection.RawResponse missing = visit(browser, "/none");
            assertThat(missing.status()).isEqualTo(404);
            assertThat(missing.body()).isEqualTo("<p>oops.html");
        }
    }

    private RawConnection.RawResponse visit(RawConnection browser, String path) throws IOException {
        browser.send(
                "GET %s HTTP/1.1\r\nHost: %s.web.localhost:9000\r\n\r\n".formatted(path, bucket));
        return Objects.requireNonNull(browser.readResponse(false, 10_000));
    }
}
