package io.cyxcloud.repair.agent;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks an agent's uncommitted commands, per partition and in offset order. Commands complete in
 * any order, and an offset can be committed once all commands up to it have succeeded. Not
 * thread-safe.
 */
final class UncommittedCommands {
    private record Pending(long offset, CompletableFuture<?> completion) {
        boolean is(Future.State state) {
            return completion.state() == state;
        }
    }

    private final Map<TopicPartition, Deque<Pending>> byPartition = new HashMap<>();

    void add(TopicPartition partition, long offset, CompletableFuture<?> completion) {
        byPartition
                .computeIfAbsent(partition, _ -> new ArrayDeque<>())
                .add(new Pending(offset, completion));
    }

    /** Removes each partition's prefix of successful commands and returns the offsets to commit. */
    Map<TopicPartition, OffsetAndMetadata> removeCompleted() {
        Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
        byPartition.forEach((partition, commands) -> {
            while (!commands.isEmpty() && commands.peek().is(Future.State.SUCCESS)) {
                next.put(partition, new OffsetAndMetadata(commands.remove().offset() + 1));
            }
        });
        return next;
    }

    /** Returns the error of a command whose outcome did not reach the log, if there is one. */
    Optional<Throwable> failure() {
        return byPartition.values().stream()
                .flatMap(Collection::stream)
                .filter(pending -> pending.is(Future.State.FAILED))
                .map(pending -> pending.completion().exceptionNow())
                .findFirst();
    }

    /** Waits until all commands have completed, successfully or not. */
    void await() {
        byPartition.values().stream()
                .flatMap(Collection::stream)
                .forEach(pending -> pending.completion().handle((_, _) -> null).join());
    }

    /** Removes all remaining commands and returns their first offset per partition. */
    Map<TopicPartition, Long> removeRemaining() {
        Map<TopicPartition, Long> first = new HashMap<>();
        byPartition.forEach((partition, commands) -> {
            if (!commands.isEmpty()) {
                first.put(partition, commands.peek().offset());
            }
        });
        byPartition.clear();
        return first;
    }
}
