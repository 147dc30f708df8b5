package io.cyxcloud.s3.handlers;

import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.core.Addressing.Resource;
import io.cyxcloud.s3.core.Authentication;
import io.cyxcloud.s3.core.Peer;
import io.cyxcloud.s3.core.RequestHead;
import java.io.IOException;

/**
 * Dispatches an internal request that was derived from a client's request.
 */
interface InternalDispatch {
    Reply dispatch(
            RequestHead head,
            Resource resource,
            Authentication signature,
            RequestBody body,
            Peer peer,
            RequestContext context)
            throws IOException;
}
