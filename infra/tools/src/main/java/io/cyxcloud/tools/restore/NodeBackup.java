package io.cyxcloud.tools.restore;

import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.NodeEndpoint;
import io.cyxcloud.events.value.NodeHealth;
import io.cyxcloud.events.value.NodeId;
import io.cyxcloud.events.value.NodeInfo;
import io.cyxcloud.events.value.NodeLocation;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.placement.store.CheckpointSource;
import io.cyxcloud.server.backup.BackupCheckpoints;
import io.cyxcloud.server.backup.BackupStore;
import io.cyxcloud.server.backup.LogBackup;
import io.cyxcloud.server.backup.core.LogId;
import io.cyxcloud.server.broker.BrokerLink;
import io.cyxcloud.server.clusterfiles.NodeFiles;
import io.cyxcloud.server.clusterfiles.OfflineDisks;
import io.cyxcloud.server.config.CyxConfig;
import io.cyxcloud.server.config.sections.KeySection;
import io.cyxcloud.server.config.sections.TlsSection;
import io.cyxcloud.server.context.CloseableStack;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's backup, read by a tool from running nodes or from their disks. It is opened on
 * first use, so a tool that does not need it works without the key file and the nodes. Read-only,
 * blocking and thread-safe.
 */
public final class NodeBackup implements BackupStore, AutoCloseable {
    private interface Opener {
        NodeFiles open(CloseableStack resources) throws IOException;
    }

    private final Opener opener;
    private final CloseableStack resources = new CloseableStack();
    private @Nullable NodeFiles files;

    private NodeBackup(Opener opener) {
        this.opener = opener;
    }

    /** Reads from the nodes of the cluster map in the log. */
    public static NodeBackup ofCluster(CyxConfig config) {
        return new NodeBackup(resources -> {
            ClusterView view = resources.add(new ClusterView(BrokerLink.access(config.kafka())));
            return NodeFiles.ofNodes(client(config, resources), view::map, keys(config));
        });
    }

    /** Reads from the given running nodes, without a log. Few may be unreachable. */
    public static NodeBackup ofNodes(CyxConfig config, Map<NodeId, NodeEndpoint> endpoints) {
        NodeLocation unknown = new NodeLocation("unknown", "unknown");
        List<NodeInfo> nodes = new ArrayList<>();
        new TreeMap<>(endpoints)
                .forEach((id, at) ->
                        nodes.add(new NodeInfo(id, unknown, at, 0, NodeHealth.HEALTHY)));
        ClusterMap map = new ClusterMap(1, nodes);
        return new NodeBackup(resources ->
                NodeFiles.ofNodes(client(config, resources), () -> map, keys(config)).exhaustive());
    }

    /** Reads from the disks of stopped nodes under the given directories. */
    public static NodeBackup ofDisks(
            CyxConfig config, List<Path> directories, Consumer<String> progress) {
        return new NodeBackup(resources ->
                NodeFiles.ofDisks(
                        resources.add(OfflineDisks.open(directories, progress)), keys(config)));
    }

    /** Reads from the disks of stopped servers. A new disk has no shards yet. */
    public static NodeBackup ofServers(
            CyxConfig config, List<Disk> disks, Consumer<String> progress) {
        return ofDisks(
                config,
                disks.stream().map(Disk::shards).filter(Files::isDirectory).toList(),
                progress);
    }

    /** Returns whether the nodes hold any backup. Needs no key. */
    public boolean exists() throws IOException {
        return files().holdsFiles();
    }

    /** Returns the number of checkpoint and step files that have too few intact shards. */
    public int unreadableCount() throws IOException {
        return files().unreadableCount("logs/");
    }

    /**
     * Returns the checkpoints of all logs, newest generation first. A restored log has the offsets
     * of its predecessor, so it can use that log's checkpoints until it has its own. The caller
     * must compare an image's anchors with the log.
     */
    public CheckpointSource checkpoints() {
        return (store, partition) -> {
            List<CheckpointSource.Image> images = new ArrayList<>();
            for (LogId id : LogBackup.logs(this).reversed()) {
                images.addAll(
                        new BackupCheckpoints(new LogBackup(this, id)).images(store, partition));
            }
            return images;
        };
    }

    @Override
    public Optional<byte[]> find(String name) throws IOException {
        return files().find(name);
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return files().list(prefix);
    }

    @Override
    public boolean create(String name, byte[] content) {
        throw new UnsupportedOperationException(this + " is read-only");
    }

    @Override
    public void delete(String name) {
        throw new UnsupportedOperationException(this + " is read-only");
    }

    @Override
    public void close() {
        resources.close();
    }

    @Override
    public String toString() {
        return "the nodes' backup";
    }

    private synchronized NodeFiles files() throws IOException {
        if (files == null) {
            try {
                files = opener.open(resources);
            } catch (OperatorException e) {
                // Callers take an OperatorException for a damaged file.
                throw new IOException(e.getMessage(), e);
            }
        }
        return files;
    }

    private static ShardClient client(CyxConfig config, CloseableStack resources)
            throws IOException {
        return resources.add(
                new ShardClient(ShardClientConfig.standard(), TlsSection.files(config.tls())));
    }

    private static KeyRing keys(CyxConfig config) {
        return KeySection.openOnFirstUse(config.ingest());
    }
}
