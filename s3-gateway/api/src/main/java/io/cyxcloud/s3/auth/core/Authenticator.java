package io.cyxcloud.s3.auth.core;

import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.Regions;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.util.List;

/** Authenticates an S3 request with the signature version that it uses. Thread-safe. */
public final class Authenticator {
    /**
     * An authenticated or anonymous request.
     *
     * @param head the request to route. It lacks the parameters of a Version 2 signature, because
     *     {@code Expires} would be taken for the header of that name
     */
    public record Result(RequestHead head, Authentication authentication) {}

    private static final List<String> V4_PARAMETERS =
            List.of("X-Amz-Algorithm", "X-Amz-Credential", CanonicalRequest.SIGNATURE_PARAMETER);

    private final SigV4 v4;
    private final boolean v2Accepted;

    public Authenticator(Regions regions, boolean v2Accepted) {
        this.v4 = new SigV4(regions);
        this.v2Accepted = v2Accepted;
    }

    /**
     * Authenticates a request. A request without any signature fields is anonymous.
     *
     * @param resource the bucket and key that the request addresses
     * @param nowMs the server time, Unix ms
     * @throws S3Exception if the signature is invalid, or its version is not accepted
     */
    public Result authenticate(
            RequestHead head, Resource resource, Credentials credentials, long nowMs) {
        Query query = head.query();
        String header = SigV4.authorization(head);
        boolean v4Query = V4_PARAMETERS.stream().anyMatch(query::has);
        boolean v2Query = query.has(SigV2.SIGNATURE) || query.has(SigV2.ACCESS_KEY);
        boolean v2Header = header != null && header.startsWith(SigV2.SCHEME);
        if (v2Query ? header != null || v4Query : v2Header && v4Query) {
            throw SigV4.severalMechanisms();
        }
        if (v2Query || v2Header) {
            if (!v2Accepted) {
                throw SigV2.notAccepted();
            }
            return new Result(
                    SigV2.withoutSignature(head), SigV2.verify(head, resource, credentials, nowMs));
        }
        return new Result(
                head,
                header != null || v4Query
                        ? v4.verify(head, credentials, nowMs)
                        : Authentication.Anonymous.of(head.headers().first(SigV4.CONTENT_SHA256)));
    }

    /**
     * Authenticates a request to an API that has only Signature Version 4.
     *
     * @throws S3Exception if the signature is invalid; AccessDenied for an anonymous request
     */
    public Authentication requireV4(RequestHead head, Credentials credentials, long nowMs) {
        return v4.verify(head, credentials, nowMs);
    }
}
