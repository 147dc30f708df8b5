package io.cyxcloud.server.roles;

import io.cyxcloud.placement.store.CheckpointSource;
import io.cyxcloud.server.backup.BackupCheckpoints;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.LogIdentity;
import io.cyxcloud.server.backup.core.LogId;
import io.cyxcloud.server.clusterfiles.NodeFiles;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.context.ProcessContext;
import io.cyxcloud.server.error.OperatorException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoints of the current log, read from the storage nodes without metadata. Connects on
 * first use, which most starts never reach. Blocking and thread-safe.
 */
final class NodeCheckpoints implements CheckpointSource, AutoCloseable {
    private final CyxConfig config;
    private final ProcessContext context;
    private @Nullable NodeFiles files;
    private boolean closed;

    NodeCheckpoints(CyxConfig config, ProcessContext context) {
        this.config = config;
        this.context = context;
    }

    @Override
    public List<Image> images(String store, int partition) throws IOException {
        try {
            return new BackupCheckpoints(new LogBackup(files(), logId())).images(store, partition);
        } catch (KafkaException | OperatorException e) {
            throw new IOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while identifying the log");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (files != null) {
            files.close();
        }
    }

    /** Is never cached, because a reconciliation starts another log. */
    private LogId logId() throws InterruptedException {
        Admin admin = Admin.create(context.kafka().withShortTimeout().with(Map.of()));
        try {
            return new LogIdentity(context.kafka(), admin).read();
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private synchronized NodeFiles files() throws IOException {
        if (closed) {
            throw new IOException("the metadata instance is stopping");
        }
        if (files == null) {
            files = NodeFiles.open(config, context);
        }
        return files;
    }
}
