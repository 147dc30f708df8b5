package io.cyxcloud.admin.minio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.s3.protocol.core.S3Error;
import org.junit.jupiter.api.Test;

class MinioAdminTest {
    @Test
    void aFailedWaitIsAnErrorThatClientsDoNotRetry() {
        assertThatThrownBy(() ->
                        MinioAdmin.awaitEffect(() -> {
                            throw S3Error.SERVICE_UNAVAILABLE.failure();
                        }))
                .hasMessageContaining("may not be in effect")
                .isInstanceOfSatisfying(
                        MinioException.class,
                        e -> assertThat(e.reply("", "").status()).isEqualTo(409));
    }
}
