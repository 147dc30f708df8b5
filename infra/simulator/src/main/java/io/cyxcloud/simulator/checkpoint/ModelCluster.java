package io.cyxcloud.simulator.checkpoint;

import io.cyxcloud.placement.checkpoint.core.KeptCheckpoints;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The durable state that leaders share: a command partition, its store's changelog, the archive and
 * the backup files. The store's state is a hash of all folded commands, and the changelog has one
 * record per command. Not thread-safe.
 */
final class ModelCluster {
    /** The two partitions. */
    enum Partition {
        COMMANDS,
        CHANGELOG
    }

    /** A step's range of commands. */
    record Step(int start, int end) {}

    /**
     * The state after {@code cut} commands, and the commands from {@code start} to {@code end}.
     * Each data file has the number of the checkpoint that added it.
     */
    record Checkpoint(
            long number,
            long createdMs,
            long state,
            int cut,
            int start,
            int end,
            long parent,
            Set<Long> files) {
        static final Checkpoint ORIGIN = new Checkpoint(0, 0, 0, 0, 0, 0, 0, Set.of());

        KeptCheckpoints.Coverage<Partition> coverage() {
            return new KeptCheckpoints.Coverage<>(
                    number,
                    parent,
                    Map.of(Partition.COMMANDS, (long) start, Partition.CHANGELOG, (long) cut),
                    files.stream().map(String::valueOf).collect(Collectors.toSet()));
        }
    }

    final NavigableMap<Long, Step> stepManifests = new TreeMap<>();
    final NavigableSet<Long> stepRecords = new TreeSet<>();
    final NavigableMap<Long, Checkpoint> checkpointManifests = new TreeMap<>();
    final NavigableSet<Long> checkpointData = new TreeSet<>();
    final Set<Long> damaged = new HashSet<>();

    long nowMs = 1;
    long changedMs;
    int folded;
    int archived;
    int commandsBegin;
    int changelogBegin;

    /** The end of the last step that a leader has completed. */
    int recoveryPoint;

    private final List<Long> commands = new ArrayList<>();

    /** The state of a full replay after each number of commands. */
    private final List<Long> replayed = new ArrayList<>(List.of(0L));

    void append(long command) {
        commands.add(command);
        replayed.add(fold(replayed.getLast(), end() - 1, end()));
        changedMs = nowMs;
    }

    int end() {
        return commands.size();
    }

    long fold(long state, int from, int to) {
        long result = state;
        for (int offset = from; offset < to; offset++) {
            result = result * 1_000_003 + commands.get(offset);
        }
        return result;
    }

    boolean isIntact(long checkpoint) {
        Checkpoint manifest = checkpointManifests.get(checkpoint);
        return manifest != null
                && looksIntact(checkpoint)
                && checkpointData.containsAll(manifest.files);
    }

    /** Ignores the files of earlier checkpoints, as a leader does until it finds damage. */
    boolean looksIntact(long checkpoint) {
        return checkpointManifests.containsKey(checkpoint)
                && checkpointData.contains(checkpoint)
                && !damaged.contains(checkpoint);
    }

    /** Returns the two newest manifests' numbers, or all if there are fewer. */
    List<Long> newestTwo() {
        return checkpointManifests.descendingKeySet().stream().limit(2).toList();
    }

    /** Returns the first invariant that is violated. */
    Optional<String> violation() {
        Checkpoint base =
                checkpointManifests.descendingMap().values().stream()
                        .filter(checkpoint -> isIntact(checkpoint.number))
                        .findFirst()
                        .orElse(Checkpoint.ORIGIN);
        if (commandsBegin > archived) {
            return Optional.of("commands were truncated before they were archived");
        }
        if (changelogBegin > base.cut || commandsBegin > Math.max(0, base.cut - 1)) {
            return Optional.of("the log does not continue checkpoint " + base.number);
        }
        if (base.start > Math.max(0, base.cut - 1) || base.end < base.cut) {
            return Optional.of("checkpoint " + base.number + " lacks its anchor");
        }
        long state = fold(base.state, base.cut, base.end);
        int end = base.end;
        for (long number = base.number + 1; stepRecords.contains(number); number++) {
            Step step = stepManifests.get(number);
            if (step == null || step.start != end) {
                break;
            }
            state = fold(state, step.start, step.end);
            end = step.end;
        }
        if (end < recoveryPoint) {
            return Optional.of("a recovery stops at offset " + end + ", before " + recoveryPoint);
        }
        return state == replayed.get(end)
                ? Optional.empty()
                : Optional.of("a recovery differs from a full replay");
    }
}
