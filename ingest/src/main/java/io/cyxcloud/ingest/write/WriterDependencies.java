package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.ingest.api.ChunkDirectory;
import io.cyxcloud.ingest.api.IngestConfig;
import io.cyxcloud.ingest.shards.DataPathLog;
import io.cyxcloud.ingest.shards.ShardFailureReporter;
import io.cyxcloud.ingest.shards.ShardTransport;
import io.cyxcloud.ingest.shards.Workspace;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * The dependencies shared by all writes of a data path.
 *
 * @param coders limits how many stripes are encoded and hashed concurrently
 * @param backlogs one entry for each disk that has been written to
 */
record WriterDependencies(
        IngestConfig config,
        ChunkDirectory directory,
        ShardTransport transport,
        DataPathLog log,
        ShardFailureReporter reports,
        Workspace workspace,
        Semaphore coders,
        Map<DiskId, DiskBacklog> backlogs) {
    /** One disk may hold an eighth of the budget, so two hung disks leave three quarters free. */
    private static final int BACKLOG_BUDGET_DIVISOR = 8;

    /**
     * A machine that is cut off may take the failure detector with it, so the cluster map shows the
     * outage late. Writers must notice it by themselves.
     */
    private static final long MACHINE_SILENCE_MS_MAX = 2_000;

    DiskBacklog backlog(DiskInfo disk) {
        DiskBacklog known = backlogs.get(disk.id());
        if (known != null) {
            return known;
        }
        long bytesMax = config.bytesInFlightMax() / BACKLOG_BUDGET_DIVISOR;
        long silenceMsMax =
                disk.location().machine().isEmpty() ? Long.MAX_VALUE : MACHINE_SILENCE_MS_MAX;
        return backlogs.computeIfAbsent(
                disk.id(), _ -> new DiskBacklog(bytesMax, config.stallGraceMs(), silenceMsMax));
    }
}
