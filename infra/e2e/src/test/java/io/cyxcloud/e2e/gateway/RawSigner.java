package io.cyxcloud.e2e.gateway;

import io.cyxcloud.s3.auth.core.AmzDate;
import io.cyxcloud.s3.auth.core.CanonicalRequest;
import io.cyxcloud.s3.auth.core.SigningKey;
import io.cyxcloud.s3.auth.core.SigningScope;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/**
 * Signs requests that no SDK would send, using the gateway's own canonicalization. The signing time
 * is fixed at construction, so signatures are valid for a few minutes. Thread-safe.
 */
final class RawSigner {
    static final String UNSIGNED = "UNSIGNED-PAYLOAD";

    private final String accessKey;
    private final String date = AmzDate.format(System.currentTimeMillis());
    private final SigningScope scope;
    private final SigningKey key;

    /** Creates a signer for the service "s3", "iam" or "sts". */
    RawSigner(AwsCredentials credentials, String service) {
        this.accessKey = credentials.accessKeyId();
        this.scope = new SigningScope(date.substring(0, 8), "us-east-1", service);
        this.key = scope.key(credentials.secretAccessKey());
    }

    /**
     * Returns the headers together with the signature headers.
     *
     * @param headers headers by lower-case name, including the host
     * @throws io.cyxcloud.s3.protocol.core.S3Exception if the target cannot be parsed
     */
    SortedMap<String, String> sign(
            String method, String target, SortedMap<String, String> headers, String payloadHash) {
        SortedMap<String, String> signed = new TreeMap<>(headers);
        signed.put("x-amz-content-sha256", payloadHash);
        signed.put("x-amz-date", date);
        List<String> names = List.copyOf(signed.keySet());
        String canonical =
                CanonicalRequest.of(
                        RequestHead.of(method, target, Headers.of(signed)), names, payloadHash);
        signed.put(
                "authorization",
                "AWS4-HMAC-SHA256 Credential=%s/%s,SignedHeaders=%s,Signature=%s"
                        .formatted(
                                accessKey,
                                scope.text(),
                                String.join(";", names),
                                key.sign(CanonicalRequest.stringToSign(canonical, date, scope))));
        return signed;
    }

    /** Returns the request line and signed headers of a request with an unsigned payload. */
    String headerBlock(String method, String target, String... moreHeaders) {
        SortedMap<String, String> host = new TreeMap<>();
        host.put("host", "localhost");
        return headerBlock(method, target, sign(method, target, host, UNSIGNED), moreHeaders);
    }

    static String headerBlock(
            String method, String target, SortedMap<String, String> headers, String... more) {
        StringBuilder block = new StringBuilder(method + " " + target + " HTTP/1.1\r\n");
        headers.forEach((name, value) -> block.append(name + ": " + value + "\r\n"));
        for (String header : more) {
            block.append(header).append("\r\n");
        }
        return block.append("\r\n").toString();
    }
}
