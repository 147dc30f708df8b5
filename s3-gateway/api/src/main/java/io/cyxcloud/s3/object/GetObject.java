package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;

/** Handles GetObject. */
public final class GetObject implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        ObjectReads.ReadPlan response = ObjectReads.plan(call);
        if (response.status() == 304) {
            return new Reply.Empty(304, response.headers());
        }
        ObjectVersion version = response.body().row().version();
        if (ReadThrough.Source.REMOTE.equals(version.body().firstStream())) {
            ReadThrough.Source source =
                    ReadThrough.of(call).orElseThrow(S3Error.SLOW_DOWN::failure);
            return new Reply.Content(
                    response.status(),
                    response.headers(),
                    response.length(),
                    sink ->
                            source.read(
                                    call.key(),
                                    version,
                                    response.offset(),
                                    response.length(),
                                    sink));
        }
        // report key errors before the response headers are sent
        Backend backend = response.key().backend();
        return new Reply.Content(
                response.status(),
                response.headers(),
                response.length(),
                sink -> response.body().read(backend, response.offset(), response.length(), sink));
    }
}
