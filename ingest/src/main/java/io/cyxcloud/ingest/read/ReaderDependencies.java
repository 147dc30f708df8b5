package io.cyxcloud.ingest.read;

import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;

/** The dependencies shared by all fetches of a reader. */
public record ReaderDependencies(
        ChunkDirectory directory,
        ShardTransport transport,
        ShardFailureReporter reports,
        Workspace workspace,
        ReadLatency latency) {
    ReaderDependencies with(ChunkDirectory other) {
        return new ReaderDependencies(other, transport, reports, workspace, latency);
    }
}
