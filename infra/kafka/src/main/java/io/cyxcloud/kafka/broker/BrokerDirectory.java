package io.cyxcloud.kafka.broker;

import io.cyxcloud.events.codec.RulesInEffect;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.raft.DynamicVoter;
import org.apache.kafka.raft.DynamicVoters;
import org.apache.kafka.server.common.MetadataVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker's data directory. It is formatted if it has {@code meta.properties}, which is written
 * last and deleted first. All methods block, and need a stopped broker unless they say otherwise.
 */
public record BrokerDirectory(Path path) {
    /** The file with the offset up to which each partition is synced. */
    public static final String SYNCED = "recovery-point-offset-checkpoint";

    /** The file in a partition's directory that has the id of its topic. */
    public static final String TOPIC_ID = "partition.metadata";

    /** The topic of the controller's own log, which has one partition. */
    public static final String CONTROLLER_TOPIC = "__cluster_metadata";

    private static final Logger LOG = LoggerFactory.getLogger(BrokerDirectory.class);
    private static final String FORMATTED = "meta.properties";
    private static final String FORMAT_STAGING = "format.part";
    private static final String CLEAN_SHUTDOWN = ".kafka_cleanshutdown";
    private static final String STRAYS = "*-stray";
    private static final String CHECKSUM = "crc32c";
    private static final List<String> IDENTITY =
            List.of("version", "cluster.id", "node.id", "directory.id");

    /** Returns the broker's id, or empty if the directory is missing or not formatted. */
    public OptionalInt nodeId() throws IOException {
        Optional<String> id = property("node.id");
        try {
            return id.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(id.get()));
        } catch (NumberFormatException e) {
            throw new IOException(path.resolve(FORMATTED) + " is damaged", e);
        }
    }

    /** Returns Kafka's cluster id, or empty if the directory is missing or not formatted. */
    public Optional<String> clusterId() throws IOException {
        return property("cluster.id");
    }

    /** Returns whether {@code meta.properties} is damaged, or missing from a used directory. */
    public boolean hasDamagedIdentity() throws IOException {
        try {
            return !isIntact(read(path.resolve(FORMATTED)));
        } catch (NoSuchFileException e) {
            return Files.exists(path.resolve(SYNCED));
        }
    }

    public boolean isStoppedCleanly() {
        return Files.exists(path.resolve(CLEAN_SHUTDOWN));
    }

    /** Releases the reserve if the disk is full, and throws if a broker still cannot start. */
    public void requireSpace() throws IOException {
        new BrokerReserve(path).requireSpace();
    }

    private Optional<String> property(String key) throws IOException {
        try {
            Properties properties = read(path.resolve(FORMATTED));
            if (!isIntact(properties)) {
                throw new IOException(path.resolve(FORMATTED) + " is damaged");
            }
            return Optional.of(properties.getProperty(key));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Returns no properties if the file is malformed. */
    private static Properties read(Path file) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
        } catch (IllegalArgumentException e) {
            properties.clear();
        }
        return properties;
    }

    /** Kafka's own tools write no checksum. Ours is the first line, so it outlasts a truncation. */
    private static boolean isIntact(Properties properties) {
        return properties.containsKey(CHECKSUM)
                ? checksum(properties).equals(properties.get(CHECKSUM))
                : properties.containsKey("cluster.id") && properties.containsKey("node.id");
    }

    private static String checksum(Properties properties) {
        CRC32C crc = new CRC32C();
        IDENTITY.forEach(key ->
                crc.update((properties.getProperty(key) + "\n").getBytes(StandardCharsets.UTF_8)));
        return Long.toString(crc.getValue());
    }

    /** Formats the only voter of a new log with a dynamic quorum. */
    public void formatFirstVoter(int id, ReplicaSetting.Address controller) throws IOException {
        var voter = new DynamicVoter(Uuid.randomUuid(), id, controller.host(), controller.port());
        clear();
        format(
                formatter(BrokerServer.newClusterId(), id)
                        .setHasDynamicQuorum(true)
                        .setInitialControllers(new DynamicVoters(List.of(voter))));
    }

    /** Formats a replica that joins a dynamic quorum as an observer. */
    public void formatObserver(String clusterId, int id) throws IOException {
        clear();
        format(formatter(clusterId, id).setHasDynamicQuorum(true));
    }

    /** Formats a broker whose voters are in its configuration. */
    void formatStatic(String clusterId, int id) throws IOException {
        format(formatter(clusterId, id));
    }

    /** Deletes the directory, if it exists. */
    public void delete() throws IOException {
        if (Files.deleteIfExists(path.resolve(FORMATTED))) {
            DurableFiles.sync(path);
        }
        DirectoryTree.delete(path);
    }

    /**
     * Checks the data format and undoes the effects of a crash. Returns whether it is formatted.
     */
    boolean recover() throws IOException {
        DataFormat.LOG.require(path);
        DirectoryTree.delete(path.resolve(FORMAT_STAGING));
        JournalFile.replay(path);
        boolean formatted = Files.exists(path.resolve(FORMATTED));
        if (formatted && !isStoppedCleanly()) {
            // A broker that was killed between a write and its sync left that batch in the page
            // cache. Recovery would serve it, and acknowledge its retry, without a sync.
            DurableFiles.syncTree(path);
        }
        return formatted;
    }

    /**
     * Kafka 4.2.2 only renames the partitions that were taken from a broker while it was down. They
     * would keep their space, and the records of erased objects, for ever. Call it once the broker
     * has started, and only if its controller's log was verified: if that is lost, every partition
     * is a stray.
     */
    void deleteStrayPartitions() throws IOException {
        try (var strays = Files.newDirectoryStream(path, STRAYS)) {
            for (Path stray : strays) {
                try (var segments = Files.newDirectoryStream(stray, "*.log")) {
                    for (Path segment : segments) {
                        // Kafka never closes the segment, so deleting it alone would free nothing.
                        try (FileChannel file =
                                FileChannel.open(segment, StandardOpenOption.WRITE)) {
                            file.truncate(0);
                        }
                    }
                }
                DirectoryTree.delete(stray);
                DurableFiles.sync(path);
            }
        }
    }

    /** Returns the topic ids of the partitions that are not strays. The broker may be running. */
    Set<String> topicIds() throws IOException {
        Set<String> ids = new HashSet<>();
        try (var partitions = Files.newDirectoryStream(path, "*-*[0-9]")) {
            for (Path partition : partitions) {
                Path file = partition.resolve(TOPIC_ID);
                if (!partition.endsWith(CONTROLLER_TOPIC + "-0") && Files.exists(file)) {
                    Optional.ofNullable(read(file).getProperty("topic_id")).ifPresent(ids::add);
                }
            }
        }
        return ids;
    }

    /**
     * Deletes the strays of a started broker whose controllers' log is not verified. That log is
     * trusted if it still assigns one of the earlier topics to this broker.
     *
     * @param before the {@link #topicIds} before the start
     * @throws OperatorException if strays remain
     */
    void resolveStrayPartitions(Set<String> before) throws IOException {
        if (!Collections.disjoint(before, topicIds())) {
            deleteStrayPartitions();
        }
        requireNoStrayPartitions();
    }

    /** Strays may be the log's only copy, and no purge reaches them. */
    void requireNoStrayPartitions() throws IOException {
        try (var strays = Files.newDirectoryStream(path, STRAYS)) {
            if (strays.iterator().hasNext()) {
                throw new OperatorException(
                        ("the controllers do not assign the partitions %s/*-stray to this broker. If they were"
                                        + " reassigned, delete them. If the controllers lost their log, keep this"
                                        + " directory, and run 'cyxcloud recover' with the disks' directories and empty brokers")
                                .formatted(path));
            }
        }
    }

    /** Removes what an interrupted formatting or deletion has left. */
    private void clear() throws IOException {
        if (Files.exists(path.resolve(FORMATTED))) {
            throw new IllegalStateException(path + " is already formatted");
        }
        DirectoryTree.delete(path);
        DataFormat.LOG.require(path);
    }

    private Formatter formatter(String clusterId, int id) {
        String staging = path.resolve(FORMAT_STAGING).toString();
        return new Formatter()
                .setClusterId(clusterId)
                .setNodeId(id)
                .addDirectory(staging)
                .setMetadataLogDirectory(staging)
                .setControllerListenerName(BrokerServer.CONTROLLER_LISTENER)
                .setReleaseVersion(
                        MetadataVersion.fromFeatureLevel(
                                RulesRange.kafkaLevel(RulesInEffect.current())))
                .setIgnoreFormatted(true)
                .setPrintStream(new PrintStream(PrintStream.nullOutputStream()));
    }

    /** Kafka's formatter does not sync all that it writes, so it writes to a staging directory. */
    private void format(Formatter formatter) throws IOException {
        try {
            formatter.run();
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException(e);
        }
        Path staging = path.resolve(FORMAT_STAGING);
        try (Stream<Path> files = Files.list(staging)) {
            for (Path file : files.filter(one -> !one.endsWith(FORMATTED)).toList()) {
                if (Files.isDirectory(file)) {
                    DurableFiles.syncTree(file);
                }
                DurableFiles.move(file, path.resolve(file.getFileName()));
            }
        }
        Path identity = staging.resolve(FORMATTED);
        DurableFiles.replace(
                path.resolve(FORMATTED),
                CHECKSUM + "=" + checksum(read(identity)) + "\n" + Files.readString(identity));
        Files.delete(identity);
        Files.delete(staging);
        LOG.info("formatted {} as a replica of log {}", path, formatter.clusterId());
    }
}
