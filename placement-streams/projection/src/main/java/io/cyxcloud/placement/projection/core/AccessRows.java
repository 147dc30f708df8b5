package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.access.AccessRecord;

/** Projects the access log, one row per gateway request. */
final class AccessRows {
    private AccessRows() {}

    static void write(AccessRecord request, RecordCoordinates at, RowChanges out) {
        out.put(
                Tables.ACCESS_LOG,
                Tables.LOG_PARTITION.is(at.partition()),
                Tables.LOG_OFFSET.is(at.offset()),
                Tables.AT.is(request.atMs()),
                Tables.REQUEST_ID.is(request.requestId()),
                Tables.OPERATION.is(request.operation()),
                Tables.BUCKET.is(request.bucket()),
                Tables.KEY.is(request.key()),
                Tables.STATUS.is(request.status()),
                Tables.ERROR_CODE.is(request.errorCode()),
                Tables.RESPONSE_INCOMPLETE.is(request.responseIncomplete()),
                Tables.DURATION_US.is(request.durationUs()),
                Tables.BYTES_IN.is(request.bytesIn()),
                Tables.BYTES_OUT.is(request.bytesOut()),
                Tables.REQUESTER.is(request.requester()),
                Tables.ACCESS_KEY.is(request.accessKey()),
                Tables.SOURCE_ADDRESS.is(request.sourceAddress()),
                Tables.USER_AGENT.is(request.userAgent()));
    }
}
