package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.encryption.core.CustomerKey;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Verifies AWS Signature Version 4, in the Authorization header and in presigned URLs. Thread-safe.
 */
public final class SigV4 {
    public static final String ALGORITHM = "AWS4-HMAC-SHA256";

    /** Maximum clock skew of a client, in either direction. */
    static final long SKEW_MS_MAX = 15 * 60 * 1000L;

    /** A presigned URL is valid for at most a week. */
    static final long EXPIRES_SECONDS_MAX = 7 * 24 * 3600L;

    private static final String SERVICE = "s3";

    /**
     * Services whose requests have a form body. They are global, so the signed region is ignored.
     */
    private static final Set<String> FORM_SERVICES = Set.of("iam", "sts");

    static final String CONTENT_SHA256 = "x-amz-content-sha256";

    private final Regions regions;
    private final SigningKeys keys = new SigningKeys();

    /** Creates a verifier. The regions determine which credential scopes it accepts. */
    public SigV4(Regions regions) {
        this.regions = regions;
    }

    /**
     * A request with a valid signature.
     *
     * @param payload how the body is signed; the caller must still verify the body
     * @param signature the seed of the chunk signatures
     */
    public record Verified(
            Credential credential,
            PayloadMode payload,
            PayloadMode signedPayload,
            SigningKey key,
            SigningScope scope,
            String amzDate,
            String signature,
            SigningMethod method)
            implements Authentication.Signed {}

    /**
     * Verifies a request's signature.
     *
     * @param nowMs the server time, Unix ms
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the signature is invalid; AccessDenied
     *     for an anonymous request
     */
    public Verified verify(RequestHead head, Credentials credentials, long nowMs) {
        String authorization = authorization(head);
        boolean presigned = head.query().has("X-Amz-Algorithm");
        if (authorization == null && !presigned) {
            throw S3Error.ACCESS_DENIED.failure().because("The request is not signed.");
        }
        if (authorization != null && presigned) {
            throw severalMechanisms();
        }
        SignatureClaim claim =
                authorization == null
                        ? SignatureClaim.ofQuery(head.query())
                        : SignatureClaim.ofHeader(authorization);
        String amzDate =
                presigned ? SignatureClaim.required(head.query(), "X-Amz-Date") : date(head);
        checkScope(claim, amzDate);
        long signedAtMs = checkTime(head.query(), presigned, amzDate, nowMs);
        checkSignedHeaders(head.headers(), claim);
        Credential credential = credential(head, claim, credentials, nowMs);
        String payloadHash = payloadHash(head, presigned);
        PayloadMode payload = PayloadMode.parse(payloadHash);
        SigningKey key = keys.of(credential, claim.scope());
        String signedHash =
                checkSignature(head, claim, signedHashes(head, claim, payloadHash), amzDate, key);
        SigningMethod method =
                new SigningMethod(
                        SigningMethod.Version.V4,
                        presigned ? SigningMethod.Location.QUERY : SigningMethod.Location.HEADER,
                        signedAtMs);
        return new Verified(
                credential,
                payload,
                PayloadMode.parse(signedHash),
                key,
                claim.scope(),
                amzDate,
                claim.signature(),
                method);
    }

    /**
     * Returns the payload hashes that the signature may cover. The sender of a URL that was signed
     * without a hash may add one, which only makes the check of the body stricter.
     */
    private static List<String> signedHashes(RequestHead head, SignatureClaim claim, String sent) {
        String inUrl = head.query().first("X-Amz-Content-Sha256");
        boolean added =
                claim.presigned()
                        && !sent.equals(PayloadMode.UNSIGNED)
                        && (inUrl == null || inUrl.equals(PayloadMode.UNSIGNED));
        return added ? List.of(sent, PayloadMode.UNSIGNED) : List.of(sent);
    }

    static S3Exception severalMechanisms() {
        return S3Error.INVALID_ARGUMENT
                .failure(
                        "Only one auth mechanism allowed; only the X-Amz-Algorithm query parameter,"
                                + " Signature query string parameter or the Authorization header"
                                + " should be specified")
                .with("ArgumentName", "Authorization");
    }

    static S3Exception missingDate() {
        return S3Error.ACCESS_DENIED.failure(
                "AWS authentication requires a valid Date or x-amz-date header");
    }

    /** Returns the Authorization header, or null if it is absent or blank. */
    static @Nullable String authorization(RequestHead head) {
        String header = head.headers().first("authorization");
        return header == null || header.isBlank() ? null : header;
    }

    /**
     * Verifies an IAM or STS request, whose signature covers its body.
     *
     * @param nowMs the server time, Unix ms
     * @return the sender's credential
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the signature is invalid; AccessDenied
     *     for an anonymous request
     */
    public Credential verifyForm(
            RequestHead head, byte[] form, Credentials credentials, long nowMs) {
        return verifyWithBody(FORM_SERVICES, head, form, credentials, nowMs);
    }

    /** Like {@link #verifyForm}, for a request to one of the given global services. */
    public Credential verifyWithBody(
            Set<String> services,
            RequestHead head,
            byte[] form,
            Credentials credentials,
            long nowMs) {
        String authorization = authorization(head);
        if (authorization == null) {
            throw S3Error.ACCESS_DENIED.failure("Request is missing Authentication Token");
        }
        SignatureClaim claim = SignatureClaim.ofHeader(authorization);
        String amzDate = date(head);
        SigningScope scope = claim.scope();
        if (!services.contains(scope.service())) {
            throw SignatureClaim.malformed(
                    false,
                    "incorrect service \"%s\"; expecting one of %s"
                            .formatted(scope.service(), services));
        }
        checkDate(claim, amzDate);
        var _ = checkTime(head.query(), false, amzDate, nowMs);
        checkSignedHeaders(head.headers(), claim);
        Credential credential = credential(head, claim, credentials, nowMs);
        String hash = Hashes.hex(MessageDigests.sha256().digest(form));
        var _ =
                checkSignature(
                        head, claim, List.of(hash), amzDate, scope.key(credential.secretKey()));
        return credential;
    }

    private static Credential credential(
            RequestHead head, SignatureClaim claim, Credentials credentials, long nowMs) {
        String token =
                claim.presigned()
                        ? head.query().first("X-Amz-Security-Token")
                        : head.headers().first("x-amz-security-token");
        return credentials.require(claim.accessKey(), token, nowMs);
    }

    /** Returns the payload hash that the signature covers. */
    private static String checkSignature(
            RequestHead head,
            SignatureClaim claim,
            List<String> payloadHashes,
            String amzDate,
            SigningKey key) {
        Predicate<String> isSigned =
                request ->
                        HeaderText.signedForms(request).stream()
                                .map(form ->
                                        key.sign(
                                                CanonicalRequest.stringToSign(
                                                        form, amzDate, claim.scope())))
                                .anyMatch(signature ->
                                        Hashes.constantTimeEquals(signature, claim.signature()));
        String canonical = "";
        for (String hash : payloadHashes) {
            canonical = CanonicalRequest.of(head, claim.signedHeaders(), hash);
            if (isSigned.test(canonical)
                    || isSigned.test(
                            CanonicalRequest.of(head, claim.signedHeaders(), hash, false))) {
                return hash;
            }
        }
        throw S3Error.SIGNATURE_DOES_NOT_MATCH
                .failure()
                .with("AWSAccessKeyId", claim.accessKey())
                .with(
                        "StringToSign",
                        CanonicalRequest.stringToSign(canonical, amzDate, claim.scope()))
                .with("SignatureProvided", claim.signature())
                .with("CanonicalRequest", CustomerKey.redact(canonical));
    }

    private static String payloadHash(RequestHead head, boolean presigned) {
        @Nullable String value = head.headers().first(CONTENT_SHA256);
        if (value != null) {
            return value;
        }
        if (!presigned) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Missing required header for this request: x-amz-content-sha256");
        }
        value = head.query().first("X-Amz-Content-Sha256");
        return value == null ? PayloadMode.UNSIGNED : value;
    }

    /** Returns the request time as {@code yyyyMMdd'T'HHmmss'Z'}, from x-amz-date or else Date. */
    private static String date(RequestHead head) {
        String amzDate = head.headers().first("x-amz-date");
        if (amzDate != null) {
            return amzDate;
        }
        String date = head.headers().first("date");
        Long atMs = date == null ? null : HttpDate.parse(date);
        if (atMs != null) {
            return AmzDate.format(atMs);
        }
        if (date != null && AmzDate.parse(date) != null) {
            return date;
        }
        throw missingDate();
    }

    private void checkScope(SignatureClaim claim, String amzDate) {
        SigningScope scope = claim.scope();
        if (!regions.acceptsSignatureFor(scope.region())) {
            throw SignatureClaim.malformed(
                            claim.presigned(),
                            "the region '%s' is wrong; expecting '%s'"
                                    .formatted(scope.region(), regions.own()))
                    .with("Region", regions.own());
        }
        if (!scope.service().equals(SERVICE)) {
            throw SignatureClaim.malformed(
                    claim.presigned(),
                    "incorrect service \"%s\". This endpoint belongs to \"s3\"."
                            .formatted(scope.service()));
        }
        checkDate(claim, amzDate);
    }

    private static void checkDate(SignatureClaim claim, String amzDate) {
        String date = claim.scope().date();
        if (!amzDate.startsWith(date)) {
            throw SignatureClaim.malformed(
                    claim.presigned(),
                    "Invalid credential date \"%s\". This date is not the same as X-Amz-Date: \"%s\"."
                            .formatted(date, amzDate));
        }
    }

    /** Returns the signing time in Unix ms. */
    private static long checkTime(Query query, boolean presigned, String amzDate, long nowMs) {
        Long signedAtMs = AmzDate.parse(amzDate);
        if (signedAtMs == null) {
            throw presigned
                    ? S3Error.AUTHORIZATION_QUERY_PARAMETERS_ERROR.failure(
                            "X-Amz-Date must be in the ISO8601 Long Format"
                                    + " \"yyyyMMdd'T'HHmmss'Z'\"")
                    : missingDate();
        }
        if (presigned) {
            checkExpiry(query, signedAtMs, nowMs);
        } else {
            checkSkew(amzDate, signedAtMs, nowMs);
        }
        return signedAtMs;
    }

    static void checkSkew(String requestTime, long signedAtMs, long nowMs) {
        if (Math.abs(nowMs - signedAtMs) > SKEW_MS_MAX) {
            throw S3Error.REQUEST_TIME_TOO_SKEWED
                    .failure()
                    .with("RequestTime", requestTime)
                    .with("ServerTime", IsoTime.format(nowMs))
                    .with("MaxAllowedSkewMilliseconds", Long.toString(SKEW_MS_MAX));
        }
    }

    private static void checkExpiry(Query query, long signedAtMs, long nowMs) {
        String text = SignatureClaim.required(query, "X-Amz-Expires");
        long seconds;
        try {
            seconds = Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw S3Error.AUTHORIZATION_QUERY_PARAMETERS_ERROR.failure(
                    "X-Amz-Expires should be a number");
        }
        if (seconds < 0) {
            throw S3Error.ACCESS_DENIED.failure("X-Amz-Expires must be non-negative");
        }
        if (seconds > EXPIRES_SECONDS_MAX) {
            throw S3Error.AUTHORIZATION_QUERY_PARAMETERS_ERROR.failure(
                    "X-Amz-Expires must be less than a week (in seconds); that is, the given"
                            + " X-Amz-Expires must be less than 604800 seconds");
        }
        if (signedAtMs - nowMs > SKEW_MS_MAX) {
            throw S3Error.ACCESS_DENIED.failure("Request is not yet valid");
        }
        if (nowMs > signedAtMs + seconds * 1000) {
            throw S3Error.ACCESS_DENIED
                    .failure("Request has expired")
                    .with("X-Amz-Expires", text)
                    .with("Expires", IsoTime.format(signedAtMs + seconds * 1000))
                    .with("ServerTime", IsoTime.format(nowMs));
        }
    }

    private static boolean mustBeSigned(String name) {
        return name.equals("host") || name.startsWith("x-amz-") || name.startsWith("x-cyx-");
    }

    /** Requires that Host and all x-amz-* and x-cyx-* headers are signed. */
    private static void checkSignedHeaders(Headers headers, SignatureClaim claim) {
        List<String> missing = new ArrayList<>();
        for (String name : headers.names()) {
            // this header's value is part of the canonical request anyway
            boolean isPayloadHash = name.equals(CONTENT_SHA256);
            if (mustBeSigned(name) && !isPayloadHash && !claim.signedHeaders().contains(name)) {
                missing.add(name);
            }
        }
        rejectUnsigned(missing);
    }

    static void rejectUnsigned(List<String> missing) {
        if (!missing.isEmpty()) {
            throw S3Error.ACCESS_DENIED
                    .failure("There were headers present in the request which were not signed")
                    .with("HeadersNotSigned", String.join(", ", missing));
        }
    }
}
