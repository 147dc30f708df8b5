package io.cyxcloud.s3.auth.core;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.s3.protocol.core.Hashes;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.RequestHead;
import io.cyxcloud.s3.protocol.core.UriCodec;
import java.util.List;

/**
 * Builds SigV4's canonical request with S3's rules: the path is encoded once and not normalized.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html">Signature
 *     calculations</a>
 */
public final class CanonicalRequest {
    static final String SIGNATURE_PARAMETER = "X-Amz-Signature";

    private CanonicalRequest() {}

    /**
     * Returns the canonical request.
     *
     * @param signedHeaders lower-case names, sorted
     */
    public static String of(RequestHead head, List<String> signedHeaders, String payloadHash) {
        return of(head, signedHeaders, payloadHash, true);
    }

    /** SigV4 sorts the values of a repeated parameter, but MinIO's Go client does not. */
    static String of(
            RequestHead head, List<String> signedHeaders, String payloadHash, boolean sortsValues) {
        StringBuilder headers = new StringBuilder();
        for (String name : signedHeaders) {
            headers.append(name).append(':');
            List<String> values = head.headers().all(name);
            for (int i = 0; i < values.size(); i++) {
                appendCollapsed(values.get(i), i == 0 ? headers : headers.append(','));
            }
            headers.append('\n');
        }
        return String.join(
                "\n",
                head.method(),
                UriCodec.encodePath(head.path()),
                head.query().canonical(name -> !name.equals(SIGNATURE_PARAMETER), sortsValues),
                headers,
                String.join(";", signedHeaders),
                payloadHash);
    }

    /** Returns the string to sign for a canonical request. */
    public static String stringToSign(String canonical, String amzDate, SigningScope scope) {
        String hash = Hashes.hex(MessageDigests.sha256().digest(HeaderText.bytes(canonical)));
        return String.join("\n", SigV4.ALGORITHM, amzDate, scope.text(), hash);
    }

    /** Appends the trimmed value, with each run of spaces and tabs collapsed to one space. */
    private static void appendCollapsed(String value, StringBuilder out) {
        String trimmed = value.trim();
        boolean afterBlank = false;
        for (int i = 0; i < trimmed.length(); i++) {
            char c = trimmed.charAt(i);
            boolean blank = c == ' ' || c == '\t';
            if (!blank || !afterBlank) {
                out.append(blank ? ' ' : c);
            }
            afterBlank = blank;
        }
    }
}
