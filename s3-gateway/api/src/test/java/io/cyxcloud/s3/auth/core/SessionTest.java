package io.cyxcloud.s3.auth.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SessionTest {
    @Test
    void keyIdWithAnotherSecretDoesNotReviveASession() {
        Credential key = Credential.user("my/app", "first-secret", "owner", "ann", "ann");
        Session session = new Session("", "", Session.sourceOf(key), 1);
        assertThat(session.sourceId()).isEqualTo("my/app");
        assertThat(session.wasCreatedBy(key)).isTrue();
        assertThat(
                        session.wasCreatedBy(
                                Credential.user("my/app", "second-secret", "owner", "ann", "ann")))
                .isFalse();
    }
}
