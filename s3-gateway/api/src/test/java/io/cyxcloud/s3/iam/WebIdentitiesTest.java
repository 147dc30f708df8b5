package io.cyxcloud.s3.iam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.TokenIssuer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests token verification against an issuer served over HTTP. */
class WebIdentitiesTest {
    private TokenIssuer issuer;
    private WebIdentities identities;

    @BeforeEach
    void start() throws IOException {
        issuer = new TokenIssuer();
        identities = new WebIdentities(Map.of(issuer.url(), List.of("storage", "other")));
    }

    @AfterEach
    void stop() {
        issuer.close();
    }

    private void assertRejected(IamError error, String token) {
        assertThatThrownBy(() -> identities.verify(token))
                .isInstanceOfSatisfying(
                        IamException.class, e -> assertThat(e.error()).isEqualTo(error));
    }

    @Test
    void verifiesTokensAndFetchesKeysOnce() {
        for (int i = 0; i < 5; i++) {
            assertThat(identities.verify(issuer.token("job-" + i, "storage", 5)))
                    .isEqualTo(new WebIdentity(issuer.provider(), "job-" + i, "storage"));
        }
        assertThat(issuer.fetchCount()).isEqualTo(1);
    }

    @Test
    void rejectsInvalidTokens() throws IOException {
        assertRejected(IamError.INVALID_IDENTITY_TOKEN, issuer.token("job", "elsewhere", 5));
        assertRejected(IamError.EXPIRED_IDENTITY_TOKEN, issuer.token("job", "storage", -5));
        assertRejected(IamError.INVALID_IDENTITY_TOKEN, "no token");
        String token = issuer.token("job", "storage", 5);
        String forged = issuer.token("root", "storage", 5);
        assertRejected(
                IamError.INVALID_IDENTITY_TOKEN,
                forged.substring(0, forged.lastIndexOf('.'))
                        + token.substring(token.lastIndexOf('.')));
        try (TokenIssuer unknown = new TokenIssuer()) {
            assertRejected(IamError.INVALID_IDENTITY_TOKEN, unknown.token("job", "storage", 5));
        }
    }

    @Test
    void rateLimitsKeyRefreshes() {
        identities.verify(issuer.token("job", "storage", 5));
        issuer.rotateKey("k2");
        for (int i = 0; i < 20; i++) {
            assertRejected(IamError.INVALID_IDENTITY_TOKEN, issuer.token("job", "storage", 5));
        }
        assertThat(issuer.fetchCount()).isEqualTo(1);
    }

    @Test
    void reportsUnreachableIssuerAsCommunicationError() {
        String token = issuer.token("job", "storage", 5);
        issuer.close();
        assertRejected(IamError.IDP_COMMUNICATION_ERROR, token);
    }

    @Test
    void rejectsIssuerWithoutTls() {
        assertThatThrownBy(() -> new WebIdentities(Map.of("http://accounts.example", List.of("a"))))
                .hasMessageContaining("https");
    }
}
