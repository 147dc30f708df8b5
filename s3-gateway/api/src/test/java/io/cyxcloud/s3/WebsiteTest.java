package io.cyxcloud.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.bucket.BucketCommand.ConfigureBucket;
import io.cyxcloud.events.bucket.BucketCommand.CreateBucket;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.s3.dispatch.S3Dispatcher;
import io.cyxcloud.s3.protocol.core.Addressing;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequestContext;
import io.cyxcloud.testkit.metadata.InMemoryPlacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests static website hosting. */
class WebsiteTest {
    private static final BucketId BUCKET = new BucketId(new UUID(0, 1));
    private static final String PUBLIC_POLICY =
            """
            {"Statement": [{"Effect": "Allow", "Principal": "*",
             "Action": ["s3:PutObject", "s3:GetObject"], "Resource": "arn:aws:s3:::site/*"},
             {"Effect": "Allow", "Principal": "*",
             "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::site"}]}\
            """;
    private static final String PAGES =
            """
            <WebsiteConfiguration><IndexDocument><Suffix>index.html</Suffix></IndexDocument>
            <ErrorDocument><Key>oops.html</Key></ErrorDocument><RoutingRules>
            <RoutingRule><Condition><KeyPrefixEquals>old/</KeyPrefixEquals></Condition>
            <Redirect><ReplaceKeyPrefixWith>new/</ReplaceKeyPrefixWith></Redirect></RoutingRule>
            <RoutingRule><Condition><KeyPrefixEquals>app/</KeyPrefixEquals>
            <HttpErrorCodeReturnedEquals>404</HttpErrorCodeReturnedEquals></Condition>
            <Redirect><HostName>app.example</HostName><Protocol>https</Protocol>
            <HttpRedirectCode>307</HttpRedirectCode>
            <ReplaceKeyPrefixWith>#!/</ReplaceKeyPrefixWith></Redirect></RoutingRule>
            </RoutingRules></WebsiteConfiguration>\
            """;
    private static final String REDIRECT_ALL =
            """
            <WebsiteConfiguration><RedirectAllRequestsTo><HostName>new.example</HostName>
            </RedirectAllRequestsTo></WebsiteConfiguration>\
            """;

    @TempDir private Path directory;
    private final Metadata metadata = new InMemoryPlacement().metadata();
    private S3Dispatcher gateway;

    @BeforeEach
    void start() throws IOException {
        metadata.execute(new CreateBucket(command(), "site", BUCKET, "o", "", 0));
        set(BucketSetting.POLICY, PUBLIC_POLICY);
        gateway = open();
        put("index.html", Map.of());
        put("docs/index.html", Map.of());
        put("moved", Map.of("x-amz-website-redirect-location", "/docs/"));
    }

    /** Returns a new dispatcher with empty caches. */
    private S3Dispatcher open() throws IOException {
        return TestGateways.dispatcher(
                new Addressing(List.of("localhost"), List.of("web.localhost")),
                MemoryBackend.of(metadata, directory.resolve("kek"), false));
    }

    private static CommandId command() {
        return new CommandId(UUID.randomUUID());
    }

    private void set(BucketSetting setting, String document) {
        Bytes bytes = Bytes.copyOf(document.getBytes(StandardCharsets.UTF_8));
        metadata.execute(new ConfigureBucket(command(), "site", setting, bytes, 0, BUCKET));
    }

    private Reply send(String method, String host, String path, Map<String, String> more)
            throws IOException {
        Map<String, String> headers = new TreeMap<>(more);
        headers.put("host", host);
        return gateway.dispatch(
                RequestHead.of(method, path, Headers.of(headers)),
                MemoryBackend.body(method.equals("PUT") ? path : ""),
                new Peer("10.0.0.1", false),
                new RequestContext("id"));
    }

    private void put(String key, Map<String, String> headers) throws IOException {
        assertThat(send("PUT", "localhost", "/site/" + key, headers).status()).isEqualTo(200);
    }

    /** Returns a page's status, followed by its text or redirect location. */
    private String visit(String path) throws IOException {
        Reply reply = send("GET", "site.web.localhost", path, Map.of());
        StringBuilder text = new StringBuilder(reply.status() + " ");
        switch (reply) {
            case Reply.Empty empty -> text.append(empty.headers().get("Location"));
            case Reply.Document document -> text.append(document.text());
            case Reply.Content content ->
                    content.body()
                            .writeTo(bytes -> {
                                text.append(bytes.toString(StandardCharsets.UTF_8));
                                bytes.release();
                            });
        }
        return text.toString();
    }

    @Test
    void servesIndexDocuments() throws IOException {
        set(BucketSetting.WEBSITE, PAGES);
        assertThat(visit("/")).isEqualTo("200 /site/index.html");
        assertThat(visit("/index.html?versionId=x")).isEqualTo("200 /site/index.html");
        assertThat(visit("/docs/")).isEqualTo("200 /site/docs/index.html");
        assertThat(visit("/docs")).isEqualTo("302 /docs/");
    }

    @Test
    void aStaleIfRangeGivesTheWholePage() throws IOException {
        set(BucketSetting.WEBSITE, PAGES);
        Map<String, String> stale = Map.of("range", "bytes=3-", "if-range", "\"stale\"");
        assertThat(send("GET", "site.web.localhost", "/", stale).status()).isEqualTo(200);
        assertThat(send("GET", "site.web.localhost", "/", Map.of("range", "bytes=3-")).status())
                .isEqualTo(206);
    }

    @Test
    void appliesRedirects() throws IOException {
        set(BucketSetting.WEBSITE, PAGES);
        assertThat(visit("/moved")).isEqualTo("301 /docs/");
        assertThat(visit("/old/a%20b")).isEqualTo("301 http://site.web.localhost/new/a%20b");
        assertThat(visit("/app/x")).isEqualTo("307 https://app.example/#!/x");
        set(BucketSetting.WEBSITE, REDIRECT_ALL);
        gateway = open();
        assertThat(visit("/docs/")).isEqualTo("301 http://new.example/docs/");
    }

    @Test
    void servesErrorPages() throws IOException {
        assertThat(visit("/")).startsWith("404 <!DOCTYPE html>").contains("NoSuchWebsite");
        put("elsewhere", Map.of());
        set(BucketSetting.WEBSITE, PAGES);
        gateway = open();
        assertThat(visit("/none")).startsWith("404 <!DOCTYPE html>").contains("NoSuchKey");
        put("oops.html", Map.of());
        assertThat(visit("/none")).isEqualTo("404 /site/oops.html");
        assertThat(send("POST", "site.web.localhost", "/", Map.of()).status()).isEqualTo(405);
        assertThat(send("HEAD", "none.web.localhost", "/", Map.of()).status()).isEqualTo(404);
    }
}
