package io.cyxcloud.s3.protocol.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.s3.encryption.core.CustomerKey;
import org.junit.jupiter.api.Test;

class RequestTargetTest {
    @Test
    void credentialsForStsAreRedacted() {
        assertThat(
                        RequestTarget.sanitize(
                                "/?WebIdentityToken=jwt&WebIdentityAccessToken=jwt&LDAPPassword=jwt&Version=1"))
                .doesNotContain("jwt")
                .endsWith("&Version=1");
    }

    @Test
    void aCustomerKeyInTheQueryIsHidden() {
        String target = "/b/k?x-amz-server-side-encryption-customer-key=c2VjcmV0&a=b";
        assertThat(RequestTarget.sanitize(target)).doesNotContain("c2VjcmV0").endsWith("&a=b");
        assertThat(CustomerKey.redact(target)).doesNotContain("c2VjcmV0").endsWith("&a=b");
    }

    @Test
    void redactsSignaturesAndTokens() {
        assertThat(
                        RequestTarget.sanitize(
                                "/b/k?X-Amz-Date=1&X-Amz-Signature=abc&X-Amz-Security-Token=x%3D&partNumber=2"))
                .isEqualTo(
                        "/b/k?X-Amz-Date=1&X-Amz-Signature=...&X-Amz-Security-Token=...&partNumber=2");
        assertThat(RequestTarget.sanitize("/b/k?AWSAccessKeyId=a&signature=abc"))
                .isEqualTo("/b/k?AWSAccessKeyId=a&signature=...");
    }

    @Test
    void redactsUserMetadataAndTags() {
        assertThat(RequestTarget.sanitize("/b/k?X-Amz-Meta-Name=Ada&a=b&x-amz-tagging=born%3D1815"))
                .isEqualTo("/b/k?X-Amz-Meta-Name=...&a=b&x-amz-tagging=...");
    }

    @Test
    void truncatesLongTargets() {
        assertThat(RequestTarget.sanitize("/b/" + "k".repeat(2_000)))
                .hasSize(1_024)
                .endsWith("k...[truncated]");
        assertThat(RequestTarget.sanitize("/b/k?versions")).isEqualTo("/b/k?versions");
    }

    @Test
    void annotationNamesAreRedacted() {
        assertThat(RequestTarget.sanitize("/b/k?annotation&annotationName=n"))
                .isEqualTo("/b/k?annotation&annotationName=...");
        assertThat(
                        RequestTarget.sanitize(
                                "/b/k?continuation-token=t&annotation-prefix=p&annotation"))
                .isEqualTo("/b/k?continuation-token=...&annotation-prefix=...&annotation");
    }
}
