package io.cyxcloud.placement.protocol;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.log.LogArchive;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;

/**
 * Constants of the query protocol, which runs over HTTP/2 with mutual TLS. Messages are {@link
 * MetadataQuery} and {@link MetadataResponse}, encoded by {@link AvroCodec}.
 *
 * <p>{@code POST /v1/query} carries one query in the request body and one result in the response
 * body.
 *
 * <p>{@code POST /v1/queries} streams {@link QueryFrames} in both directions. The client numbers
 * its queries, and the server sends the responses in completion order.
 *
 * <p>{@code GET /v1/archive?topic=&partition=&from=&to=&sinceMs=&baselineEnd=} is a {@link
 * LogArchive.Query}. The response is 200 with the segment's file, 204 if there is none, or an error
 * with a text. Any instance responds.
 *
 * <p>{@code GET /v1/baseline?topic=&partition=} returns a {@link LogArchive.Baseline} in the same
 * way, in two headers.
 */
public final class QueryProtocol {
    public static final String PATH = "/v1/query";
    public static final String STREAM_PATH = "/v1/queries";
    public static final String ARCHIVE_PATH = "/v1/archive";
    public static final String BASELINE_PATH = "/v1/baseline";
    public static final String CONTENT_TYPE = "avro/binary";

    /** The client's timeout in ms. */
    public static final String DEADLINE_HEADER = "cyx-deadline-ms";

    /** Set to {@code true} if a stale response is acceptable. */
    public static final String STALE_OK_HEADER = "cyx-stale-ok";

    /** The trace context of a traced query. */
    public static final String TRACE_HEADER = "traceparent";

    /** The first offset of an archive segment. */
    public static final String FROM_HEADER = "cyx-from";

    /** The offset after an archive segment or a baseline. */
    public static final String TO_HEADER = "cyx-to";

    /** The greatest timestamp of the records that a baseline replaces, Unix ms. */
    public static final String LATEST_HEADER = "cyx-latest-ms";

    /** The HTTP/2 flow control window. */
    public static final int WINDOW_BYTES = 1 << 20;

    public static final int QUERY_BYTES_MAX = 64 << 10;

    /** Comfortably fits 10,000 buckets, or 1,000 entries with 1 KiB keys. */
    public static final int RESPONSE_BYTES_MAX = 16 << 20;

    /** Decodes strictly, so that a partially understood query is rejected. */
    public static final AvroCodec<MetadataQuery> QUERY = AvroCodec.strict(MetadataQuery.class);

    public static final AvroCodec<MetadataResponse> RESPONSE =
            AvroCodec.forEvents(MetadataResponse.class);

    private QueryProtocol() {}
}
