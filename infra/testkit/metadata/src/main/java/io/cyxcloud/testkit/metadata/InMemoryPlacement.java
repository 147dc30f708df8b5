package io.cyxcloud.testkit.metadata;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.codec.RecoveryHeader;
import io.cyxcloud.events.identity.IdentityCommand;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.chunk.core.GarbageLimits;
import io.cyxcloud.placement.client.IdentityClient;
import io.cyxcloud.placement.client.RoutedMetadata;
import io.cyxcloud.placement.membership.core.MembershipLimits;
import io.cyxcloud.placement.query.EndOffsetSource;
import io.cyxcloud.placement.query.QueryService;
import io.cyxcloud.placement.runtime.AggregateKind;
import io.cyxcloud.placement.runtime.FoldLimits;
import io.cyxcloud.placement.runtime.SourceSeek;
import io.cyxcloud.placement.topology.PlacementTopology;
import io.cyxcloud.placement.topology.ServedPartitions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * The placement service without a broker. The production bucket, object and identity processors
 * apply each command as it is appended, and the production query service and clients read the
 * result. Chunks and disks are not served. Needs no closing. Thread-safe.
 */
public final class InMemoryPlacement implements CommandLog {
    /** More than one, so that listings are merged and bucket rules are broadcast. */
    private static final int OBJECT_PARTITIONS = 2;

    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final FoldLimits LIMITS =
            new FoldLimits(
                    MembershipLimits.DEFAULT, GarbageLimits.DEFAULT, OBJECT_PARTITIONS, 1, _ -> {});

    private static final AvroCodec<BucketCommand> BUCKET = AvroCodec.strict(BucketCommand.class);
    private static final AvroCodec<ObjectCommand> OBJECT = AvroCodec.strict(ObjectCommand.class);
    private static final AvroCodec<IdentityCommand> IDENTITY =
            AvroCodec.strict(IdentityCommand.class);
    private static final AvroCodec<IdentityEvent> IDENTITY_EVENT =
            AvroCodec.strict(IdentityEvent.class);

    private final LongSupplier clockMs;
    private final ServedPartitions served = new ServedPartitions();
    private final Map<TopicPartition, InMemoryTask> tasks = new HashMap<>(); // guarded by this
    private final QueryService queries;
    private volatile QueryService staleQueries;
    private volatile CommandLog pinned = this;
    private volatile int objectPartitions;
    private Consumer<IdentityEvent> identityListener = _ -> {}; // guarded by this

    /** Starts empty, with the system clock as the brokers' clock. */
    public InMemoryPlacement() {
        this(System::currentTimeMillis);
    }

    /**
     * Starts empty.
     *
     * @param clockMs the brokers' clock, Unix ms
     */
    public InMemoryPlacement(LongSupplier clockMs) {
        this(clockMs, OBJECT_PARTITIONS, Map.of());
    }

    private InMemoryPlacement(
            LongSupplier clockMs, int partitionCount, Map<TopicPartition, InMemoryTask> origin) {
        this.clockMs = clockMs;
        for (AggregateKind kind : List.of(AggregateKind.BUCKETS, AggregateKind.IDENTITY)) {
            start(kind, 0, origin);
        }
        addPartitions(partitionCount, origin);
        this.queries = new QueryService(served, new EndOffsets(), _ -> List.of(), this::appendTick);
        this.staleQueries = queries;
    }

    /** Raises the count of the object command topic, as Kafka would. No rows move. */
    public synchronized void addPartitions(int count) {
        addPartitions(count, Map.of());
    }

    private void addPartitions(int count, Map<TopicPartition, InMemoryTask> origin) {
        for (int i = objectPartitions; i < count; i++) {
            start(AggregateKind.OBJECTS, i, origin);
        }
        objectPartitions = count;
    }

    private void start(AggregateKind kind, int number, Map<TopicPartition, InMemoryTask> origin) {
        var partition = new TopicPartition(kind.inputs().getFirst(), number);
        var processor = PlacementTopology.processor(kind, served, LIMITS, SourceSeek.UNSUPPORTED);
        tasks.put(
                partition,
                new InMemoryTask(processor, kind.store(), number, origin.get(partition)));
    }

    /** Advances an object partition as if it had applied this many commands without effect. */
    public synchronized void skipCommands(int partition, long count) {
        task(Topics.OBJECT_COMMANDS, partition).skipOffsets(count);
        var _ = appendTick(partition);
    }

    /** Appends a recovery's fences, and loses nothing. Pins have no effect before the first. */
    public synchronized void recover(long recoveredMs) {
        Header header = RecoveryHeader.of(recoveredMs);
        for (Topic<?> topic : List.of(Topics.BUCKET_COMMANDS, Topics.OBJECT_COMMANDS)) {
            for (int p = 0; p < partitionCount(topic); p++) {
                var _ = task(topic, p).process(topic, new byte[0], new byte[0], 1, header);
            }
        }
        pinned =
                new CommandLog() {
                    @Override
                    public <T> CompletableFuture<LogPosition> append(
                            Topic<T> topic, int partition, byte[] key, T value) {
                        long offset =
                                process(topic, partition, key, value, clockMs.getAsLong(), header);
                        return CompletableFuture.completedFuture(
                                new LogPosition(partition, offset));
                    }

                    @Override
                    public int partitionCount(Topic<?> topic) {
                        return InMemoryPlacement.this.partitionCount(topic);
                    }
                };
    }

    @Override
    public CommandLog pinned() {
        return pinned;
    }

    /** Returns a route for queries to single partitions. */
    public MetadataRoute route() {
        return new Route();
    }

    /** Returns a new client with an empty bucket cache, like that of another gateway. */
    public Metadata metadata() {
        return new RoutedMetadata(new Route(), this, DEADLINE);
    }

    /** Returns a new client for users, groups, roles and policies. */
    public IdentityClient identities() {
        return new IdentityClient(new Route(), this, DEADLINE);
    }

    /** Sets the listener that receives each identity event before its command returns. */
    public synchronized void onIdentityEvent(Consumer<IdentityEvent> listener) {
        identityListener = listener;
    }

    /** Returns an independent service that starts with the current state. */
    public synchronized InMemoryPlacement copy() {
        return new InMemoryPlacement(clockMs, objectPartitions, tasks);
    }

    /**
     * Serves all later stale reads from the current state, like an instance that has lost the log.
     */
    public void freezeStaleReads() {
        staleQueries = copy().queries;
    }

    /** Serves stale reads from the latest state again. */
    public void resumeStaleReads() {
        staleQueries = queries;
    }

    @Override
    public <T> CompletableFuture<LogPosition> append(
            Topic<T> topic, int partition, byte[] key, T value) {
        long offset = process(topic, partition, key, value, clockMs.getAsLong());
        return CompletableFuture.completedFuture(new LogPosition(partition, offset));
    }

    @Override
    public int partitionCount(Topic<?> topic) {
        if (topic.equals(Topics.WITH_INITIAL_COUNT)) {
            return OBJECT_PARTITIONS;
        }
        return topic.equals(Topics.OBJECT_COMMANDS) ? objectPartitions : 1;
    }

    /** Stamps the tick 1 ms ahead, so that a read as of now need not wait for the clock. */
    private CompletableFuture<Long> appendTick(int partition) {
        var tick = new ObjectCommand.IdleTick(new CommandId(UUID.randomUUID()));
        return CompletableFuture.completedFuture(
                process(
                        Topics.OBJECT_COMMANDS,
                        partition,
                        RecordKeys.ofText("tick"),
                        tick,
                        clockMs.getAsLong() + 1));
    }

    private synchronized <T> long process(
            Topic<T> topic, int partition, byte[] key, T command, long timeMs, Header... headers) {
        InMemoryTask task = task(topic, partition);
        long offset = task.endOffset();
        List<byte[]> emitted = task.process(topic, key, encode(command), timeMs, headers);
        if (topic.equals(Topics.IDENTITY_COMMANDS)) {
            emitted.stream().map(IDENTITY_EVENT::decode).forEach(identityListener);
        }
        return offset;
    }

    private static byte[] encode(Object command) {
        return switch (command) {
            case BucketCommand bucket -> BUCKET.encode(bucket);
            case ObjectCommand object -> OBJECT.encode(object);
            case IdentityCommand identity -> IDENTITY.encode(identity);
            default -> throw new IllegalArgumentException("not a command: " + command);
        };
    }

    private InMemoryTask task(Topic<?> topic, int partition) {
        return Objects.requireNonNull(
                tasks.get(new TopicPartition(topic.name(), partition)),
                () -> topic.name() + " is not served in memory; use a test cluster");
    }

    private final class EndOffsets implements EndOffsetSource {
        @Override
        public CompletableFuture<Long> endOffset(Topic<?> topic, int partition) {
            synchronized (InMemoryPlacement.this) {
                return CompletableFuture.completedFuture(task(topic, partition).endOffset());
            }
        }

        @Override
        public void close() {}
    }

    /** Runs queries one at a time, because the iterators of in-memory stores are not snapshots. */
    private final class Route implements MetadataRoute {
        @Override
        public MetadataResponse query(MetadataQuery query, Duration within) {
            synchronized (InMemoryPlacement.this) {
                return queries.query(query, within);
            }
        }

        @Override
        public MetadataResponse queryStaleOk(MetadataQuery query, Duration within) {
            synchronized (InMemoryPlacement.this) {
                return staleQueries.queryStaleOk(query, within);
            }
        }

        @Override
        public void close() {}
    }
}
