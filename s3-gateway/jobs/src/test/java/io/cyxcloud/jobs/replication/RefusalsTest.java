package io.cyxcloud.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.jobs.copy.UncopyableVersionException;
import java.io.IOException;
import java.net.ProtocolException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusalsTest {
    @ParameterizedTest
    @CsvSource({
        "400, XMinioInvalidObjectName",
        "400, XMinioInvalidResourceName",
        "400, InvalidStorageClass",
        "400, InvalidTag",
        "400, MetadataTooLarge",
        "400, EntityTooLarge",
        "400, KeyTooLongError",
        "400, InvalidArgument",
        "413, ''",
        "501, NotImplemented"
    })
    void aRejectionOfTheVersionIsPermanent(int status, String code) {
        assertThat(Refusals.isPermanent(status, code)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "400, ''",
        "400, ExpiredToken",
        "400, AuthorizationHeaderMalformed",
        "400, RequestTimeout",
        "400, BadDigest",
        "400, IncompleteBody",
        "400, InvalidPart",
        "400, XAmzContentSHA256Mismatch",
        "400, XMinioAdminBucketQuotaExceeded",
        "400, InvalidBucketState",
        "400, KMS.DisabledException",
        "403, AccessDenied",
        "403, InvalidAccessKeyId",
        "404, NoSuchBucket",
        "409, OperationAborted",
        "412, PreconditionFailed",
        "429, SlowDown",
        "503, SlowDown",
        "507, XMinioStorageFull"
    })
    void credentialsCapacityAndOutagesAreNot(int status, String code) {
        assertThat(Refusals.isPermanent(status, code)).isFalse();
    }

    @Test
    void withoutAResponseOnlyAnUncopyableVersionIs() {
        assertThat(Refusals.isPermanent(new UncopyableVersionException("SSE-C"))).isTrue();
        assertThat(Refusals.isPermanent(new ProtocolException("not XML"))).isFalse();
        assertThat(Refusals.isPermanent(new IOException("reset"))).isFalse();
    }
}
