package io.cyxcloud.backup.files;

import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.format.core.StepManifest;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskHealth;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import io.cyxcloud.events.value.DiskLocation;
import io.cyxcloud.ingest.keys.KeyRing;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.sections.KeySection;
import io.cyxcloud.runtime.config.sections.TlsSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.shardstore.client.ShardClient;
import io.cyxcloud.shardstore.client.ShardClientConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's backup, read without metadata from running or stopped disks. It is opened on first
 * use, so a process that does not need it works without the key file and the disks. Read-only,
 * blocking and thread-safe.
 */
public final class DiskBackup implements BackupStore, AutoCloseable {
    /** Each step has its own disks, so a few steps may have no shard on those that are read. */
    private static final int PROBED_STEPS = 100;

    private interface Opener {
        DiskFiles open(CloseableStack resources) throws IOException;
    }

    private final Opener opener;
    private final CloseableStack resources = new CloseableStack();
    private @Nullable DiskFiles files;
    private boolean closed;

    private DiskBackup(Opener opener) {
        this.opener = opener;
    }

    /** Reads from the disks of the cluster map in the log. */
    public static DiskBackup ofCluster(CyxConfig config) {
        return new DiskBackup(resources -> clusterFiles(config, resources));
    }

    /** Like {@link #ofCluster}, with the listings of {@link #forStores}. */
    public static DiskBackup forReplay(CyxConfig config) {
        return new DiskBackup(resources -> clusterFiles(config, resources).readableOnly());
    }

    /** Reads from the given running disks, without a log. Few may be unreachable. */
    public static DiskBackup ofRunning(CyxConfig config, Map<DiskId, DiskEndpoint> endpoints) {
        DiskLocation unknown = new DiskLocation("unknown", "unknown");
        List<DiskInfo> disks = new ArrayList<>();
        new TreeMap<>(endpoints)
                .forEach((id, at) ->
                        disks.add(new DiskInfo(id, unknown, at, 0, DiskHealth.HEALTHY)));
        ClusterMap map = new ClusterMap(1, disks);
        return new DiskBackup(resources ->
                DiskFiles.ofRunning(client(config, resources), () -> map, keys(config))
                        .exhaustive());
    }

    /**
     * Reads from the stopped disks under the given directories. See {@link OfflineDisks#open(List,
     * boolean, Consumer)}.
     */
    public static DiskBackup ofDisks(
            CyxConfig config,
            List<Path> directories,
            OfflineDisks.Owners owners,
            boolean isReadOnly,
            Consumer<String> progress) {
        return new DiskBackup(resources ->
                new DiskFiles(
                        resources
                                .add(OfflineDisks.open(directories, isReadOnly, progress))
                                .inventory(owners),
                        keys(config)));
    }

    /**
     * Reads from the disks of a role's cluster map, with that role's certificate and keys. Listings
     * omit unreadable files, because a store can start from any checkpoint that the log continues.
     */
    public static DiskBackup forStores(CyxConfig config, ProcessContext context) {
        return new DiskBackup(resources ->
                DiskFiles.ofRunning(
                                resources.add(context.shardClient(config)),
                                context.cluster()::map,
                                context.keys(config))
                        .readableOnly());
    }

    /** Returns whether the disks hold any backup. Needs no key. */
    public boolean exists() throws IOException {
        return files().holdsFiles();
    }

    /** Returns the number of checkpoint and step files that have too few intact shards. */
    public int unreadableCount() throws IOException {
        return files().unreadableCount("logs/");
    }

    /** See {@link DiskFiles#hashesReplacedBy}. */
    public SortedSet<Integer> hashesReplacedBy(LogId log) throws IOException {
        return files().hashesReplacedBy(log);
    }

    /**
     * Returns the stopped directories whose backup is later than the one from which a log was
     * restored. There are none among running disks, which that log has admitted.
     */
    public List<Path> withLaterBackup(LogId log) throws IOException {
        return files().withLaterBackup(log);
    }

    /** Returns the members of the cluster that are present and respond. Needs no key. */
    public Set<DiskId> readableDisks() throws IOException {
        return files().readableDisks();
    }

    /**
     * Returns whether a log's readable steps end before one that was completed. The next step may
     * be an unfinished write, but a later one is begun only after it. Nothing may write meanwhile.
     *
     * @param lastNumber the number of the last readable step
     */
    public boolean lacksStepsAfter(LogId log, long lastNumber) throws IOException {
        for (long number = lastNumber + 2; number < lastNumber + 2 + PROBED_STEPS; number++) {
            if (files().holdsShardsOf(
                            "logs/" + log + "/steps/" + StepManifest.manifestName(number))) {
                return true;
            }
        }
        return false;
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
    public void forEachName(String prefix, Consumer<String> sink) throws IOException {
        files().forEachName(prefix, sink);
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
    public synchronized void close() {
        closed = true;
        resources.close();
    }

    @Override
    public String toString() {
        return "the disks' backup";
    }

    private synchronized DiskFiles files() throws IOException {
        if (closed) {
            throw new IOException(this + " is closed");
        }
        if (files == null) {
            try {
                files = opener.open(resources);
            } catch (OperatorException | KafkaException e) {
                // Callers take an OperatorException for a damaged file.
                throw new IOException(e.getMessage(), e);
            }
        }
        return files;
    }

    private static DiskFiles clusterFiles(CyxConfig config, CloseableStack resources)
            throws IOException {
        ClusterView view = resources.add(new ClusterView(BrokerLink.access(config.kafka())));
        return DiskFiles.ofRunning(client(config, resources), view::map, keys(config));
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
