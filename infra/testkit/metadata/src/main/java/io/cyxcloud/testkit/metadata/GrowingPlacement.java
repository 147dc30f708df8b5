package io.cyxcloud.testkit.metadata;

import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.object.GrowthStep;
import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.AdoptRows;
import io.cyxcloud.events.object.ObjectCommand.AdvanceGrowth;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.CommandLog;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindMovingRows;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.MovingRowsResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Grows from two partitions to four between a client's requests. Kafka's new count stays hidden
 * from that client. Thread-safe.
 */
public final class GrowingPlacement implements MetadataRoute, CommandLog {
    public static final Duration DEADLINE = Duration.ofMinutes(2);
    public static final int STEP_COUNT = 7;

    public final InMemoryPlacement placement =
            new InMemoryPlacement(new AtomicLong(System.currentTimeMillis())::incrementAndGet);
    private final Iterator<Runnable> steps =
            List.<Runnable>of(
                            () -> advance(GrowthStep.SEAL, 0),
                            () -> {
                                advance(GrowthStep.SEAL, 1);
                                copy(0);
                                copy(1);
                            },
                            () -> advance(GrowthStep.SWITCH, 0),
                            () -> advance(GrowthStep.SWITCH, 1),
                            () -> advance(GrowthStep.OPEN, 1, 2),
                            () -> advance(GrowthStep.OPEN, 3, 0),
                            () -> advance(GrowthStep.PRUNE, 1, 0))
                    .iterator();
    private int requestsLeft = Integer.MAX_VALUE;

    /** Takes some steps now, and the others after a number of requests. */
    public synchronized void begin(int stepCount, int requestCount) {
        placement.addPartitions(4);
        advance(GrowthStep.BEGIN, 0, 1);
        advance(GrowthStep.CLEAR, 2, 3);
        for (int i = 0; i < stepCount; i++) {
            steps.next().run();
        }
        requestsLeft = requestCount;
    }

    public synchronized void finish() {
        steps.forEachRemaining(Runnable::run);
    }

    @Override
    public synchronized MetadataResponse query(MetadataQuery query, Duration within) {
        onRequest();
        return placement.route().query(query, within);
    }

    @Override
    public synchronized <T> CompletableFuture<LogPosition> append(
            Topic<T> topic, int partition, byte[] key, T value) {
        onRequest();
        return placement.append(topic, partition, key, value);
    }

    @Override
    public int partitionCount(Topic<?> topic) {
        return topic.equals(Topics.PLACEMENTS) ? 4 : 2;
    }

    @Override
    public void close() {}

    public static CommandId id() {
        return new CommandId(UUID.randomUUID());
    }

    private void onRequest() {
        if (requestsLeft-- == 0) {
            finish();
        }
    }

    private void advance(GrowthStep step, int... partitions) {
        for (int partition : partitions) {
            send(partition, new AdvanceGrowth(id(), 4, 0, step));
        }
    }

    private void copy(int parent) {
        var page =
                (MovingRowsResponse)
                        placement.route().query(new FindMovingRows(parent, Bytes.EMPTY), DEADLINE);
        assert page.isLast();
        send(
                parent + 2,
                new AdoptRows(
                        id(),
                        4,
                        0,
                        Bytes.EMPTY,
                        page.upTo(),
                        page.children().getFirst().rows(),
                        page.layout().offsetBase()));
    }

    private void send(int partition, ObjectCommand command) {
        var _ =
                placement.append(
                        Topics.OBJECT_COMMANDS, partition, RecordKeys.ofText("grow"), command);
    }
}
