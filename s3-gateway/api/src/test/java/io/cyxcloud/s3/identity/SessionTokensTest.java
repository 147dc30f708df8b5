package io.cyxcloud.s3.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.cyxcloud.ingest.keys.FileKeyProvider;
import io.cyxcloud.ingest.keys.SecretCipher;
import io.cyxcloud.s3.auth.core.AccessKeys;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Session;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.io.IOException;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionTokensTest {
    private static final Credential ROOT = Credential.root("ROOTKEY", "secret", "root-id", "root");
    private static final String SOURCE = Session.sourceOf(ROOT);
    private static final String KEY = "TEMPORARYKEY";
    private static final long EXPIRES_MS = 1_000;

    @TempDir private Path directory;
    private SessionTokens tokens;
    private UserCredentials credentials;

    @BeforeEach
    void open() throws IOException {
        SecretCipher secrets = new SecretCipher(FileKeyProvider.open(directory.resolve("kek")));
        tokens = new SessionTokens(secrets);
        credentials = new UserCredentials(ROOT, secrets);
        credentials.setUsers(new AccessKeys());
    }

    private static SessionToken token(String owner, String role, String sourceKey) {
        return new SessionToken(
                "s",
                owner,
                new Session(role, role.isEmpty() ? "" : "name", sourceKey, 1),
                EXPIRES_MS,
                "");
    }

    private static void assertRejected(String code, ThrowingCallable call) {
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(call)
                .satisfies(e -> assertThat(e.error().code()).isEqualTo(code));
    }

    private void assertRejected(String code, SessionToken token, long nowMs) {
        String encrypted = tokens.encrypt(KEY, token);
        assertRejected(code, () -> credentials.temporary(KEY, encrypted, nowMs));
    }

    @Test
    void tokenDecryptsOnlyForItsAccessKey() {
        SessionToken token = token("root-id", "", SOURCE);
        String encrypted = tokens.encrypt(KEY, token);
        assertThat(tokens.decrypt(KEY, encrypted)).isEqualTo(token);
        assertRejected("InvalidToken", () -> tokens.decrypt("ANOTHERKEY", encrypted));
        for (String malformed :
                new String[] {"", "x", "AAAA", encrypted.substring(9), "%" + encrypted}) {
            assertRejected("InvalidToken", () -> tokens.decrypt(KEY, malformed));
        }
    }

    @Test
    void sessionInheritsFromSourceKeyWhileItExists() {
        String encrypted = tokens.encrypt(KEY, token("root-id", "", SOURCE));
        Credential known = credentials.require(KEY, encrypted, EXPIRES_MS - 1);
        assertThat(known.root()).isTrue();
        assertThat(known.secretKey()).isEqualTo("s");
        assertRejected("InvalidAccessKeyId", () -> credentials.require(KEY, null, 0));
        assertRejected("ExpiredToken", token("root-id", "", SOURCE), EXPIRES_MS);
        assertRejected("InvalidToken", token("root-id", "", "GONE"), 0);
        assertRejected("InvalidToken", token("root-id", "", ROOT.accessKey()), 0);
        assertRejected("InvalidToken", token("another-id", "", SOURCE), 0);
        assertRejected("InvalidToken", token("role-id", "no-such-role", SOURCE), 0);
    }
}
