package io.cyxcloud.s3.object;

import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.S3Call;
import java.util.Map;
import java.util.TreeMap;

/** Handles HeadObject, which returns the headers of GetObject without the body. */
public final class HeadObject implements OperationHandler {
    @Override
    public Reply handle(S3Call call) {
        ObjectReads.ReadPlan response = ObjectReads.plan(call);
        Map<String, String> headers = new TreeMap<>(response.headers());
        if (response.status() != 304) {
            headers.put("Content-Length", Long.toString(response.length()));
        }
        return new Reply.Empty(response.status(), headers);
    }
}
