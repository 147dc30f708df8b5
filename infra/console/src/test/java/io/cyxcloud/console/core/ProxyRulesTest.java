package io.cyxcloud.console.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.auth.RequestAuthorizer;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.proxy.ReportedClients;
import io.cyxcloud.s3.request.ReadThrough;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyRulesTest {
    private static final ProxiedRequest DOWNLOAD =
            ProxiedRequest.parse("GET", "_bucket=b&_key=d/a%22b");
    private static final ProxiedRequest PREVIEW =
            ProxiedRequest.parse("GET", "_bucket=b&_key=k&_preview=1");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    text/html | text/plain; charset=utf-8
                    TEXT/JavaScript; charset=ISO-8859-1 | text/plain; charset=iso-8859-1
                    text/css | text/plain; charset=utf-8
                    application/xhtml+xml | text/plain; charset=utf-8
                    application/xml | text/plain; charset=utf-8
                    image/png; x=1, text/html | image/png
                    image/png, text/html | application/octet-stream
                    image/svg+xml | image/svg+xml
                    video/mp4 | video/mp4
                    video/x+xml | application/octet-stream
                    multipart/x-mixed-replace; boundary=x | application/octet-stream
                    application/wasm | application/octet-stream
                    """)
    void contentIsSandboxedAndShownOnlyAsASafeType(String stored, String shown) {
        Map<String, String> received =
                Map.of(
                        "content-type",
                        stored,
                        "content-disposition",
                        "inline",
                        "set-cookie",
                        "a=b",
                        "cache-control",
                        "public");
        Map<String, String> preview = ContentPolicy.headers(PREVIEW, 200, received);
        assertThat(preview)
                .containsEntry("content-type", shown)
                .containsAllEntriesOf(ContentPolicy.confinement())
                .doesNotContainKey("set-cookie");
        assertThat(preview.get("content-security-policy")).startsWith("sandbox;");
        Map<String, String> download = ContentPolicy.headers(DOWNLOAD, 200, received);
        assertThat(download.get("content-disposition")).startsWith("attachment;").endsWith("a%22b");
        assertThat(download.get("content-type"))
                .isIn("application/octet-stream", "application/xml");
    }

    @Test
    void onlyAPreviewedPdfHasNoSandbox() {
        Map<String, String> pdf = Map.of("content-type", "application/pdf");
        assertThat(ContentPolicy.headers(PREVIEW, 200, pdf).get("content-security-policy"))
                .startsWith("default-src 'none'")
                .doesNotContain("script-src");
        assertThat(ContentPolicy.headers(DOWNLOAD, 200, pdf).get("content-security-policy"))
                .startsWith("sandbox;");
    }

    @Test
    void aDownloadIsNotDecompressed() {
        Map<String, String> gzip = Map.of("content-type", "text/plain", "content-encoding", "gzip");
        assertThat(ContentPolicy.headers(DOWNLOAD, 200, gzip))
                .doesNotContainKey("content-encoding");
        assertThat(ContentPolicy.headers(PREVIEW, 200, gzip))
                .containsEntry("content-encoding", "gzip");
    }

    @ParameterizedTest
    @CsvSource({
        "POST,Action=CreateUser",
        "POST,_bucket=",
        "POST,_bucket=/",
        "GET,_bucket=b/k",
        "GET,_key=k",
        "DELETE,_bucket=b&_key=",
        "OPTIONS,_bucket=b"
    })
    void onlyRequestsToS3AreRelayed(String method, String query) {
        assertThatThrownBy(() -> ProxiedRequest.parse(method, query))
                .isInstanceOf(S3Exception.class);
    }

    @Test
    void aBrowserCannotMarkARequestAsTheClustersOwn() {
        for (String name : List.of(RequestAuthorizer.INTERNAL_HEADER, ReadThrough.HEADER)) {
            assertThatThrownBy(() -> ProxiedRequest.forwards(name)).hasMessageContaining(name);
            for (String parameter : List.of(name, name.replace("x-", "%58-"))) {
                assertThatThrownBy(() -> ProxiedRequest.parse("GET", "_bucket=b&" + parameter))
                        .hasMessageContaining(name);
            }
        }
    }

    @Test
    void theBrowsersCredentialsAreNotForwarded() {
        assertThat(
                        List.of(
                                "cookie",
                                "authorization",
                                "host",
                                "x-cyx-csrf",
                                "x-forwarded-for",
                                "x-amz-security-token",
                                "x-amz-account-id",
                                ReportedClients.HEADER))
                .noneMatch(ProxiedRequest::forwards);
    }

    @Test
    void zipNamesStayInsideTheirDirectoryAndAreDistinct() {
        assertThat(
                        ZipNames.of(
                                List.of(
                                        "../up",
                                        "/root",
                                        "a//b",
                                        "c:\\d",
                                        "NUL.txt",
                                        "é 1%.txt",
                                        "d",
                                        "d/",
                                        "d/f",
                                        "X",
                                        "x",
                                        "")))
                .containsExactly(
                        ".%2E/up",
                        "_/root",
                        "a/_/b",
                        "c%3A%5Cd",
                        "_NUL.txt",
                        "é 1%.txt",
                        "d (2)",
                        "d/",
                        "d/f",
                        "X",
                        "x (3)",
                        "_ (4)");
    }
}
