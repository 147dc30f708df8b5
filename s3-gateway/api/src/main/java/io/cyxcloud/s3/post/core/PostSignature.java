package io.cyxcloud.s3.post.core;

import io.cyxcloud.s3.auth.core.AmzDate;
import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.auth.core.Credential;
import io.cyxcloud.s3.auth.core.Credentials;
import io.cyxcloud.s3.auth.core.PayloadMode;
import io.cyxcloud.s3.auth.core.SigV2;
import io.cyxcloud.s3.auth.core.SigV4;
import io.cyxcloud.s3.auth.core.SigningMethod;
import io.cyxcloud.s3.auth.core.SigningScope;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a POST Object form. The string to sign is the Base64 policy exactly as sent.
 *
 * @param regions the regions that a credential scope may name
 * @param v2Accepted whether Signature Version 2 is accepted
 */
public record PostSignature(Regions regions, boolean v2Accepted) {
    private static final String POLICY = "policy";
    private static final String TOKEN = "x-amz-security-token";

    /**
     * Verifies a form's signature. An unsigned form is anonymous.
     *
     * @param nowMs the current time in Unix ms
     * @throws S3Exception InvalidArgument, InvalidAccessKeyId, SignatureDoesNotMatch, InvalidToken,
     *     ExpiredToken
     */
    public Authentication authenticate(PostFields fields, Credentials credentials, long nowMs) {
        if (fields.has("x-amz-algorithm")
                || fields.has("x-amz-signature")
                || fields.has("x-amz-credential")) {
            return authenticateV4(fields, credentials, nowMs);
        }
        if (fields.has("awsaccesskeyid") || fields.has("signature")) {
            if (!v2Accepted) {
                throw SigV2.notAccepted();
            }
            return authenticateV2(fields, credentials, nowMs);
        }
        if (fields.has(POLICY)) {
            fields.required("x-amz-signature"); // a policy without a signature is rejected
        }
        return new Authentication.Anonymous(new PayloadMode.Unsigned());
    }

    private Authentication authenticateV4(PostFields fields, Credentials credentials, long nowMs) {
        if (!SigV4.ALGORITHM.equals(fields.required("x-amz-algorithm"))) {
            throw invalid("x-amz-algorithm", "It must be " + SigV4.ALGORITHM);
        }
        String[] parts = fields.required("x-amz-credential").split("/", -1);
        String date = fields.required("x-amz-date");
        if (parts.length < 5
                || !parts[parts.length - 1].equals(SigningScope.TERMINATOR)
                || !parts[parts.length - 2].equals("s3")
                || !regions.acceptsSignatureFor(parts[parts.length - 3])) {
            throw invalid(
                    "x-amz-credential",
                    "It must be <access key>/<yyyyMMdd>/%s/s3/aws4_request"
                            .formatted(regions.own()));
        }
        SigningScope scope =
                new SigningScope(parts[parts.length - 4], parts[parts.length - 3], "s3");
        Long signedAtMs = AmzDate.parse(date); // the policy must have a condition on this field
        if (signedAtMs == null || !date.startsWith(scope.date())) {
            throw invalid(
                    "x-amz-date",
                    "It must be yyyyMMdd'T'HHmmss'Z' and match the date in x-amz-credential");
        }
        String accessKey = String.join("/", Arrays.copyOf(parts, parts.length - 4));
        Credential credential = credentials.require(accessKey, fields.first(TOKEN), nowMs);
        String expected = scope.key(credential.secretKey()).sign(fields.required(POLICY));
        return verifySignature(
                credential,
                SigningMethod.Version.V4,
                signedAtMs,
                expected,
                fields.required("x-amz-signature"));
    }

    private static Authentication authenticateV2(
            PostFields fields, Credentials credentials, long nowMs) {
        Credential credential =
                credentials.require(fields.required("awsaccesskeyid"), fields.first(TOKEN), nowMs);
        String expected = SigV2.sign(credential, fields.required(POLICY));
        return verifySignature(
                credential, SigningMethod.Version.V2, null, expected, fields.required("signature"));
    }

    private static Authentication verifySignature(
            Credential credential,
            SigningMethod.Version version,
            @Nullable Long signedAtMs,
            String expected,
            String actual) {
        if (!Hashes.constantTimeEquals(expected, actual)) {
            throw S3Error.SIGNATURE_DOES_NOT_MATCH
                    .failure()
                    .with("AWSAccessKeyId", credential.accessKey())
                    .with("SignatureProvided", actual);
        }
        return new Authentication.Unchained(
                credential,
                new SigningMethod(version, SigningMethod.Location.FORM, signedAtMs),
                new PayloadMode.Unsigned());
    }

    private static S3Exception invalid(String field, String reason) {
        return S3Error.INVALID_ARGUMENT.failure(field + ": " + reason).with("ArgumentName", field);
    }
}
