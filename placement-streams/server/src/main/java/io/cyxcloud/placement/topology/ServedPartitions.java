package io.cyxcloud.placement.topology;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.identity.IdentityReply;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.MetadataTable;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.bucket.BucketView;
import io.cyxcloud.placement.chunk.ChunkStatus;
import io.cyxcloud.placement.chunk.ChunkView;
import io.cyxcloud.placement.identity.IdentityView;
import io.cyxcloud.placement.object.ObjectView;
import io.cyxcloud.placement.runtime.LogEvidence;
import io.cyxcloud.placement.runtime.NotServedException;
import io.cyxcloud.placement.runtime.OpenPartition;
import io.cyxcloud.placement.runtime.PartitionDigester;
import io.cyxcloud.placement.runtime.PartitionView;
import io.cyxcloud.placement.store.Rows;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A registry of the partitions that this process currently serves, by table. Stream tasks open and
 * close partitions, and queries look them up. Thread-safe.
 */
public final class ServedPartitions {
    private static final AvroCodec<BucketReply> BUCKET_REPLY = AvroCodec.strict(BucketReply.class);
    private static final AvroCodec<ObjectReply> OBJECT_REPLY = AvroCodec.strict(ObjectReply.class);
    private static final AvroCodec<IdentityReply> IDENTITY_REPLY =
            AvroCodec.strict(IdentityReply.class);

    private final Map<Integer, BucketView> buckets = new ConcurrentHashMap<>();
    private final Map<Integer, ObjectView> objects = new ConcurrentHashMap<>();
    private final Map<Integer, ChunkView> chunks = new ConcurrentHashMap<>();
    private final Map<Integer, IdentityView> identities = new ConcurrentHashMap<>();
    private final LogEvidence evidence = new LogEvidence();
    private final BooleanSupplier isStarting;

    /** Creates the registry of a process that has nothing to restore. */
    public ServedPartitions() {
        this(() -> false);
    }

    /**
     * Creates the registry of a metadata instance.
     *
     * @param isStarting see {@link #isStarting}; must not block
     */
    public ServedPartitions(BooleanSupplier isStarting) {
        this.isStarting = isStarting;
    }

    /** Returns whether the process is still restoring the partitions that it started with. */
    public boolean isStarting() {
        return isStarting.getAsBoolean();
    }

    /** Returns the evidence that the tasks have collected about the log. */
    public LogEvidence evidence() {
        return evidence;
    }

    /**
     * Returns a bucket partition, or throws {@link NotServedException} if it is not served here.
     */
    public BucketView bucket(int partition) {
        return served(buckets.get(partition), partition);
    }

    /**
     * Returns an object partition, or throws {@link NotServedException} if it is not served here.
     */
    public ObjectView object(int partition) {
        return served(objects.get(partition), partition);
    }

    /** Returns a chunk partition, or throws {@link NotServedException} if it is not served here. */
    public ChunkView chunk(int partition) {
        return served(chunks.get(partition), partition);
    }

    /**
     * Returns an identity partition, or throws {@link NotServedException} if it is not served here.
     */
    public IdentityView identity(int partition) {
        return served(identities.get(partition), partition);
    }

    /**
     * Returns a partition's digester, or throws {@link NotServedException} if it is not served
     * here.
     */
    public PartitionDigester digests(MetadataTable table, int partition) {
        return served(views(table).get(partition), partition).digests();
    }

    /**
     * Returns a partition of any table, or throws {@link NotServedException} if it is not served
     * here.
     */
    public OpenPartition<?> open(MetadataTable table, int partition) {
        return served(views(table).get(partition), partition).open();
    }

    /** Returns whether a partition is served here. */
    public boolean serves(MetadataTable table, int partition) {
        return views(table).containsKey(partition);
    }

    /** Returns every input partition that reads can wait for, with its position. */
    public Map<TopicPartition, OpenPartition<?>> inputs() {
        Map<TopicPartition, OpenPartition<?>> inputs = new HashMap<>();
        BiConsumer<Topic<?>, OpenPartition<?>> add =
                (topic, open) ->
                        inputs.put(new TopicPartition(topic.name(), open.partition()), open);
        buckets.values().forEach(view -> add.accept(Topics.BUCKET_COMMANDS, view.open()));
        objects.values().forEach(view -> add.accept(Topics.OBJECT_COMMANDS, view.open()));
        identities.values().forEach(view -> add.accept(Topics.IDENTITY_COMMANDS, view.open()));
        chunks.values().forEach(view -> add.accept(Topics.PLACEMENTS, view.open()));
        chunks.values().forEach(view -> add.accept(Topics.SHARD_EVENTS, view.shardEvents()));
        return inputs;
    }

    /**
     * Sends waiting requests to the next owner, because the tasks may never apply or close again.
     * Does not block.
     */
    public void abandon() {
        inputs().values().forEach(OpenPartition::rejectWaits);
    }

    /** Returns the last applied offset of each served partition of a table. */
    public Map<Integer, Long> applied(MetadataTable table) {
        Map<Integer, Long> applied = new TreeMap<>();
        views(table).forEach((partition, view) -> applied.put(partition, view.open().applied()));
        return applied;
    }

    public BucketView openBuckets(int partition, Rows rows) {
        BucketView view =
                new BucketView(
                        new OpenPartition<>(partition, rows.position(0), BUCKET_REPLY), rows);
        return register(buckets, view);
    }

    /**
     * Opens an object partition.
     *
     * @param rowsAsOfMax the number of rows that an as-of listing examines before it returns a
     *     partial page
     */
    public ObjectView openObjects(
            int partition, Rows rows, int initialCount, long initialWindowMs, int rowsAsOfMax) {
        ObjectView view =
                new ObjectView(
                        new OpenPartition<>(partition, rows.position(0), OBJECT_REPLY),
                        rows,
                        initialCount,
                        initialWindowMs,
                        rowsAsOfMax);
        return register(objects, view);
    }

    public IdentityView openIdentity(int partition, Rows rows) {
        IdentityView view =
                new IdentityView(
                        new OpenPartition<>(partition, rows.position(0), IDENTITY_REPLY), rows);
        return register(identities, view);
    }

    /** Opens a chunk partition. */
    public ChunkView openChunks(int partition, Rows rows, ChunkStatus status) {
        ChunkView view =
                new ChunkView(
                        new OpenPartition<>(partition, rows.position(0), null),
                        new OpenPartition<>(partition, rows.position(1), null),
                        rows,
                        status);
        return register(chunks, view);
    }

    private Map<Integer, ? extends PartitionView> views(MetadataTable table) {
        return switch (table) {
            case BUCKETS -> buckets;
            case OBJECTS -> objects;
            case CHUNKS -> chunks;
            case IDENTITY -> identities;
        };
    }

    /** Closing removes only this view, because a newer one may have been opened since. */
    private static <V extends PartitionView> V register(Map<Integer, V> views, V view) {
        int partition = view.open().partition();
        views.put(partition, view);
        view.open().onClose(() -> views.remove(partition, view));
        return view;
    }

    private static <T> T served(@Nullable T view, int partition) {
        if (view == null) {
            throw new NotServedException(partition);
        }
        return view;
    }
}
