package io.cyxcloud.s3.request;

import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.policy.core.AccountMembers;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.io.IOException;

/** Handles forms posted to the service root, where S3 defines no operation. Thread-safe. */
public interface AccountService {
    /**
     * Handles a request and returns its response, which may be an error response. Blocks until
     * done.
     *
     * @param context receives the caller's identity
     */
    Reply handle(RequestHead head, RequestBody body, Peer peer, RequestContext context)
            throws IOException;

    /** Reads the current members of root's account. Blocks until done. */
    AccountMembers members();

    /** Returns the service for MinIO's clients, which manages the same identities. */
    MinioApi minio();
}
