package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.auth.core.SigningMethod.Location;
import io.cyxcloud.s3.auth.core.SigningMethod.Version;
import io.cyxcloud.s3.encryption.core.CustomerKey;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Verifies AWS Signature Version 2, in the Authorization header and in presigned URLs. Thread-safe.
 *
 * @see StringToSignV2
 */
public final class SigV2 {
    static final String SCHEME = "AWS ";
    static final String ACCESS_KEY = "AWSAccessKeyId";
    static final String SIGNATURE = "Signature";
    static final String EXPIRES = "Expires";

    private static final String DATE = "x-amz-date";
    private static final String TOKEN = "x-amz-security-token";

    /** Headers that a URL may carry in its query, and that only authentication reads. */
    private static final Set<String> OWN_HEADERS = Set.of(DATE, TOKEN, SigV4.CONTENT_SHA256);

    private static final Pattern WEEKDAY = Pattern.compile("^[A-Za-z]{3}, ");

    /**
     * The unverified signature fields of a request.
     *
     * @param dateLine the fourth line of the string to sign
     */
    private record Claim(
            String accessKey, String signature, String dateLine, SigningMethod method) {}

    private SigV2() {}

    /** Returns the error for a gateway that does not accept this version. */
    public static S3Exception notAccepted() {
        return S3Error.INVALID_REQUEST.failure(
                "The authorization mechanism you have provided is not supported. Please use"
                        + " AWS4-HMAC-SHA256.");
    }

    /** Returns the signature of a text, in Base64. */
    public static String sign(Credential credential, String text) {
        return Base64.getEncoder().encodeToString(Hashes.hmacSha1(credential.secretKey(), text));
    }

    static Authentication.Signed verify(
            RequestHead head, Resource resource, Credentials credentials, long nowMs) {
        String authorization = SigV4.authorization(head);
        StringToSignV2 signed = new StringToSignV2(head, resource, authorization == null);
        Claim claim =
                authorization == null
                        ? ofQuery(head.query(), nowMs)
                        : ofHeader(authorization, signed.amzHeader(DATE), head.headers(), nowMs);
        // Version 2 has no place for these headers in its string to sign.
        SigV4.rejectUnsigned(
                head.headers().names().stream().filter(name -> name.startsWith("x-cyx-")).toList());
        Credential credential =
                credentials.require(claim.accessKey(), signed.amzHeader(TOKEN), nowMs);
        List<String> texts = signed.spellings(claim.dateLine());
        if (texts.stream()
                .flatMap(text -> HeaderText.signedForms(text).stream())
                .noneMatch(text ->
                        Hashes.constantTimeEquals(sign(credential, text), claim.signature()))) {
            throw S3Error.SIGNATURE_DOES_NOT_MATCH
                    .failure()
                    .with("AWSAccessKeyId", claim.accessKey())
                    .with("StringToSign", CustomerKey.redact(texts.getFirst()))
                    .with("SignatureProvided", claim.signature());
        }
        return new Authentication.Unchained(
                credential,
                claim.method(),
                PayloadMode.parse(signed.amzHeader(SigV4.CONTENT_SHA256)));
    }

    /** Returns the request without the query parameters that belong to its signature. */
    static RequestHead withoutSignature(RequestHead head) {
        boolean presigned = head.query().has(SIGNATURE);
        List<Query.Parameter> rest =
                head.query().parameters().stream()
                        .filter(p -> !(presigned && isSignatureField(p.name())))
                        .filter(p -> !OWN_HEADERS.contains(p.name().toLowerCase(Locale.ROOT)))
                        .toList();
        return new RequestHead(head.method(), head.rawPath(), new Query(rest), head.headers());
    }

    static boolean isSignatureField(String parameter) {
        return parameter.equals(ACCESS_KEY)
                || parameter.equals(SIGNATURE)
                || parameter.equals(EXPIRES);
    }

    private static Claim ofQuery(Query query, long nowMs) {
        String expires = required(query, EXPIRES);
        SigningMethod method = new SigningMethod(Version.V2, Location.QUERY, null);
        Claim claim =
                new Claim(required(query, ACCESS_KEY), required(query, SIGNATURE), expires, method);
        // 15 digits cannot overflow as milliseconds
        if (!expires.matches("-?[0-9]{1,15}")) {
            throw S3Error.ACCESS_DENIED.failure(
                    "Invalid date (should be seconds since epoch): " + expires);
        }
        long expiresMs = Long.parseLong(expires) * 1000;
        if (nowMs > expiresMs) {
            throw S3Error.ACCESS_DENIED
                    .failure("Request has expired")
                    .with("Expires", IsoTime.format(Math.max(0, expiresMs)))
                    .with("ServerTime", IsoTime.format(nowMs));
        }
        return claim;
    }

    private static String required(Query query, String name) {
        String value = query.first(name);
        if (value == null || value.isEmpty()) {
            throw S3Error.ACCESS_DENIED.failure(
                    "Query-string authentication requires the Signature, Expires and AWSAccessKeyId"
                            + " parameters");
        }
        return value;
    }

    /** If there is an x-amz-date, it is the request time, and the Date header is not signed. */
    private static Claim ofHeader(
            String authorization, @Nullable String amzDate, Headers headers, long nowMs) {
        String pair = authorization.substring(SCHEME.length()).strip();
        int colon = pair.lastIndexOf(':');
        if (colon < 1 || colon == pair.length() - 1) {
            throw S3Error.INVALID_ARGUMENT
                    .failure(
                            "AWS authorization header is invalid.  Expected AwsAccessKeyId:signature")
                    .with("ArgumentName", "Authorization")
                    .with("ArgumentValue", authorization);
        }
        String date = amzDate == null ? headers.first("date") : amzDate;
        Long signedAtMs = date == null ? null : parseDate(date);
        if (date == null || signedAtMs == null || signedAtMs < 0) {
            throw SigV4.missingDate();
        }
        SigV4.checkSkew(date, signedAtMs, nowMs);
        return new Claim(
                pair.substring(0, colon),
                pair.substring(colon + 1),
                amzDate == null ? date : "",
                new SigningMethod(Version.V2, Location.HEADER, signedAtMs));
    }

    /** Like S3, does not check that the day of the week matches the date. */
    private static @Nullable Long parseDate(String text) {
        Long atMs = HttpDate.parse(WEEKDAY.matcher(text).replaceFirst(""));
        return atMs == null ? AmzDate.parse(text) : atMs;
    }
}
