package io.cyxcloud.e2e.linearizability;

import io.cyxcloud.e2e.linearizability.Call.Create;
import io.cyxcloud.e2e.linearizability.Call.Put;
import io.cyxcloud.e2e.linearizability.Call.Replace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the history of one key is linearizable: whether its operations can be ordered,
 * each between its start and end, so that every result matches {@link Register}.
 *
 * <p>The search is that of Wing and Gong (1993) with Lowe's memoization of configurations (2017):
 * each combination of applied operations and resulting value is visited once. Five observations
 * keep the search small.
 *
 * <ul>
 *   <li>A read or rejected call that may come next and matches the current value is applied
 *       immediately, because any order that applies it later is equivalent. Only writes branch.
 *   <li>An operation with unknown outcome matters only through its effect, so it is deferred until
 *       another operation needs that effect. If none does, it is never applied.
 *   <li>Values that no result or condition refers to are interchangeable. Unknown operations with
 *       the same effect are then interchangeable too, and are applied in start order.
 *   <li>If a client observed the value of an unknown operation, that operation had completed by
 *       then and is treated as known.
 *   <li>A configuration reached with fewer unknown operations dominates the same one reached with
 *       more.
 * </ul>
 */
public final class LinearizabilityChecker {
    /** Stands for every value that was written but that no result or condition refers to. */
    private static final int UNOBSERVED = Integer.MIN_VALUE;

    private final Operation[] known;
    private final Operation[][] unknown;
    private final Set<Integer> observedValues = new TreeSet<>();

    private LinearizabilityChecker(Collection<Operation> history) {
        Map<Integer, Long> seenByNs = new HashMap<>();
        history.forEach(one -> recordObservations(one, seenByNs));
        List<Operation> certain = new ArrayList<>();
        Map<Call, List<Operation>> byEffect = new LinkedHashMap<>();
        for (Operation one : history) {
            Operation resolved = resolved(one, seenByNs);
            Operation normalized = resolved.with(normalize(one.call()), resolved.response());
            if (!normalized.isUnknown()) {
                certain.add(normalized);
            } else if (!(one.call() instanceof Call.Read)) {
                byEffect.computeIfAbsent(normalized.call(), _ -> new ArrayList<>()).add(normalized);
            }
        }
        known = inOrder(certain);
        unknown =
                byEffect.values().stream()
                        .map(LinearizabilityChecker::inOrder)
                        .toArray(Operation[][]::new);
    }

    /** Returns whether a history that starts with an absent key is linearizable. */
    public static boolean isLinearizable(Collection<Operation> history) {
        return new LinearizabilityChecker(history).search(List.of(Register.ABSENT));
    }

    /**
     * Returns the shortest window of a history that is not linearizable for any initial value, from
     * the latest possible start to the earliest possible end. The result is sorted by start time.
     */
    public static List<Operation> shortestAnomaly(Collection<Operation> history) {
        Set<Integer> values = new TreeSet<>(List.of(Register.ABSENT));
        history.forEach(one -> Register.written(one.call()).ifPresent(values::add));
        List<Operation> byEnd =
                history.stream().sorted(Comparator.comparingLong(Operation::endNs)).toList();
        int to =
                firstTrue(
                        byEnd.size(),
                        count -> !isLinearizable(endedBy(byEnd, byEnd.get(count - 1).endNs())));
        List<Operation> upTo = endedBy(byEnd, byEnd.get(to - 1).endNs());
        int from =
                firstTrue(
                        to,
                        count -> {
                            LinearizabilityChecker rest =
                                    new LinearizabilityChecker(
                                            endedAfter(upTo, byEnd.get(count - 1).endNs()));
                            return rest.search(
                                    values.stream().map(rest::normalize).distinct().toList());
                        });
        List<Operation> window = from == 1 ? upTo : endedAfter(upTo, byEnd.get(from - 2).endNs());
        return window.stream().sorted(Comparator.comparingLong(Operation::startNs)).toList();
    }

    /**
     * Returns the history as of a time. Operations that had started but not completed become
     * unknown.
     */
    private static List<Operation> endedBy(List<Operation> history, long ns) {
        return history.stream()
                .filter(one -> one.startNs() <= ns)
                .map(one ->
                        one.endNs() <= ns
                                ? one
                                : new Operation(
                                        one.client(),
                                        one.startNs(),
                                        Operation.NEVER,
                                        one.call(),
                                        new CallResult.Unknown()))
                .toList();
    }

    private static List<Operation> endedAfter(List<Operation> history, long ns) {
        return history.stream().filter(one -> one.endNs() > ns).toList();
    }

    private interface Condition {
        boolean holds(int count);
    }

    /** Returns the smallest count from 1 to {@code max} that satisfies a monotonic condition. */
    private static int firstTrue(int max, Condition condition) {
        int low = 1;
        int high = max;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (condition.holds(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private void recordObservations(Operation one, Map<Integer, Long> seenByNs) {
        if (one.response() instanceof CallResult.Observed saw) {
            observedValues.add(saw.value());
            seenByNs.merge(saw.value(), one.endNs(), Math::min);
        }
        if (one.call() instanceof Replace replace) {
            observedValues.add(replace.expected());
            if (one.response() instanceof CallResult.Done) {
                seenByNs.merge(replace.expected(), one.endNs(), Math::min);
            }
        }
    }

    private static Operation resolved(Operation one, Map<Integer, Long> seenByNs) {
        OptionalInt written = Register.written(one.call());
        if (!one.isUnknown() || written.isEmpty()) {
            return one;
        }
        Long byNs = seenByNs.get(written.getAsInt());
        return byNs == null || byNs < one.startNs()
                ? one
                : new Operation(
                        one.client(), one.startNs(), byNs, one.call(), new CallResult.Done());
    }

    private Call normalize(Call call) {
        return switch (call) {
            case Put put -> new Put(normalize(put.value()));
            case Create create -> new Create(normalize(create.value()));
            case Replace replace -> new Replace(replace.expected(), normalize(replace.value()));
            case Call.Delete _, Call.Read _ -> call;
        };
    }

    private int normalize(int value) {
        return value == Register.ABSENT || observedValues.contains(value) ? value : UNOBSERVED;
    }

    private static Operation[] inOrder(List<Operation> operations) {
        return operations.stream()
                .sorted(Comparator.comparingLong(Operation::startNs))
                .toArray(Operation[]::new);
    }

    private boolean search(List<Integer> firstValues) {
        SeenConfigurations seen = new SeenConfigurations();
        List<SearchConfiguration> stack = new ArrayList<>();
        for (int value : firstValues) {
            stack.add(SearchConfiguration.first(value, known.length, unknown.length));
        }
        while (!stack.isEmpty()) {
            SearchConfiguration current = stack.removeLast();
            long beforeNs = applyReadOnly(current);
            if (current.firstOpen() == known.length) {
                return true;
            }
            if (seen.add(current)) {
                branch(current, beforeNs, stack);
            }
        }
        return false;
    }

    /**
     * Applies all read-only operations that may come next.
     *
     * @return the earliest end among the remaining operations; an operation that starts later
     *     cannot come next
     */
    private long applyReadOnly(SearchConfiguration current) {
        while (true) {
            long firstEndNs = firstEndNs(current);
            boolean applied = false;
            for (int i = current.firstOpen(); mayBeNext(i, firstEndNs); i++) {
                if (!current.isDone(i)
                        && known[i].isReadOnly()
                        && Register.isValidResult(
                                current.value(), known[i].call(), known[i].response())) {
                    current.markDone(i);
                    applied = true;
                }
            }
            if (!applied) {
                return firstEndNs;
            }
        }
    }

    private long firstEndNs(SearchConfiguration current) {
        long firstNs = Operation.NEVER;
        for (int i = current.firstOpen(); mayBeNext(i, firstNs); i++) {
            if (!current.isDone(i)) {
                firstNs = Math.min(firstNs, known[i].endNs());
            }
        }
        return firstNs;
    }

    private boolean mayBeNext(int index, long firstEndNs) {
        return index < known.length && known[index].startNs() <= firstEndNs;
    }

    /**
     * Pushes the possible successors, with the most likely last: the known operation that ends
     * first.
     */
    private void branch(
            SearchConfiguration current, long firstEndNs, List<SearchConfiguration> stack) {
        for (int effect = 0; effect < unknown.length; effect++) {
            Operation next = nextUnknown(current, effect, firstEndNs);
            if (next != null) {
                int value = Register.after(current.value(), next.call());
                if (value != current.value() && isNeeded(value, current, firstEndNs)) {
                    stack.add(current.afterUnknown(effect, value));
                }
            }
        }
        List<Integer> writes = new ArrayList<>();
        for (int i = current.firstOpen(); mayBeNext(i, firstEndNs); i++) {
            if (!current.isDone(i)
                    && Register.isValidResult(
                            current.value(), known[i].call(), known[i].response())) {
                writes.add(i);
            }
        }
        writes.sort(Comparator.comparingLong((Integer i) -> known[i].endNs()).reversed());
        for (int i : writes) {
            stack.add(current.afterKnown(i, Register.after(current.value(), known[i].call())));
        }
    }

    private @Nullable Operation nextUnknown(
            SearchConfiguration current, int effect, long firstEndNs) {
        int next = current.unknownCount(effect);
        return next < unknown[effect].length && unknown[effect][next].startNs() <= firstEndNs
                ? unknown[effect][next]
                : null;
    }

    /** Returns whether this value enables a next operation that the current value does not. */
    private boolean isNeeded(int value, SearchConfiguration current, long firstEndNs) {
        for (int i = current.firstOpen(); mayBeNext(i, firstEndNs); i++) {
            if (!current.isDone(i)
                    && !Register.isValidResult(
                            current.value(), known[i].call(), known[i].response())
                    && Register.isValidResult(value, known[i].call(), known[i].response())) {
                return true;
            }
        }
        for (int effect = 0; effect < unknown.length; effect++) {
            Operation other = nextUnknown(current, effect, firstEndNs);
            if (other != null
                    && Register.after(current.value(), other.call()) == current.value()
                    && Register.after(value, other.call()) != value) {
                return true;
            }
        }
        return false;
    }
}
