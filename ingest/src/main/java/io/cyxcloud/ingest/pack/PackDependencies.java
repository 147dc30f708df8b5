package io.cyxcloud.ingest.pack;

import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.ingest.read.ChunkReader;
import io.cyxcloud.ingest.shards.Workspace;
import java.util.concurrent.Semaphore;

/**
 * The dependencies shared by all writes and reads of packed bodies.
 *
 * @param entryBytes one permit per byte that entries may hold while they wait for their pack
 */
record PackDependencies(
        KeyRing ring,
        Workspace workspace,
        Semaphore entryBytes,
        PackQueue queue,
        ChunkReader reader,
        PackDisks disks) {}
