package io.cyxcloud.s3.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestTargetTest {
    @Test
    void aCustomerKeyInTheQueryIsHidden() {
        String target = "/b/k?x-amz-server-side-encryption-customer-key=c2VjcmV0&a=b";
        assertThat(RequestTarget.kept(target)).doesNotContain("c2VjcmV0").endsWith("&a=b");
        assertThat(CustomerKey.hidden(target)).doesNotContain("c2VjcmV0").endsWith("&a=b");
    }

    @Test
    void whoReadsItCannotSendItAgain() {
        assertThat(
                        RequestTarget.kept(
                                "/b/k?X-Amz-Date=1&X-Amz-Signature=abc&X-Amz-Security-Token=x%3D&partNumber=2"))
                .isEqualTo(
                        "/b/k?X-Amz-Date=1&X-Amz-Signature=...&X-Amz-Security-Token=...&partNumber=2");
        assertThat(RequestTarget.kept("/b/k?AWSAccessKeyId=a&signature=abc"))
                .isEqualTo("/b/k?AWSAccessKeyId=a&signature=...");
    }

    @Test
    void whatIsLongIsCut() {
        assertThat(RequestTarget.kept("/b/" + "k".repeat(2_000)))
                .hasSize(1_024)
                .endsWith("k...[truncated]");
        assertThat(RequestTarget.kept("/b/k?versions")).isEqualTo("/b/k?versions");
    }
}
