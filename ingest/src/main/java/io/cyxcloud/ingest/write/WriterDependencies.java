package io.cyxcloud.ingest.write;

import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardTransport;
import java.util.concurrent.Semaphore;

/**
 * The dependencies shared by all pushes of a writer.
 *
 * @param coders limits how many chunks are encoded and hashed concurrently
 */
record WriterDependencies(
        ShardTransport transport, DataPathLog log, LaggingNodes lagging, Semaphore coders) {}
