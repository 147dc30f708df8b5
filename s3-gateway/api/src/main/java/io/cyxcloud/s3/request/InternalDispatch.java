package io.cyxcloud.s3.request;

import io.cyxcloud.s3.auth.core.Authentication;
import io.cyxcloud.s3.body.RequestBody;
import io.cyxcloud.s3.protocol.core.Addressing.Resource;
import io.cyxcloud.s3.protocol.core.Peer;
import io.cyxcloud.s3.protocol.core.RequestHead;
import java.io.IOException;

/** Dispatches an internal request that was derived from a client's request. */
public interface InternalDispatch {
    Reply dispatch(
            RequestHead head,
            Resource resource,
            Authentication signature,
            RequestBody body,
            Peer peer,
            RequestContext context)
            throws IOException;
}
