package io.cyxcloud.ingest.read;

import io.cyxcloud.ingest.ChunkDirectory;
import io.cyxcloud.ingest.shards.ShardReports;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;

/**
 * The dependencies shared by all fetches of a reader.
 */
record ReaderParts(
        ChunkDirectory directory,
        ShardTransport transport,
        ShardReports reports,
        Workspace workspace,
        ReadLatency latency) {
    ReaderParts with(ChunkDirectory other) {
        return new ReaderParts(other, transport, reports, workspace, latency);
    }
}
