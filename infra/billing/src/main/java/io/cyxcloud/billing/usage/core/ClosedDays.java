package io.cyxcloud.billing.usage.core;

import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.usage.UsageEvent;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.events.usage.UsageEvent.UsageRecorded;
import io.cyxcloud.events.value.CommandId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Folds usage events into the final daily statements. An interrupted close yields no statement, and
 * the first completed close of a day wins. Not thread-safe.
 */
public final class ClosedDays {
    private record Closing(CommandId command, Day day) {}

    private final Predicate<Day> requested;
    private final Map<Closing, List<AccountUsage>> open = new HashMap<>();
    private final NavigableMap<Day, DayClosed> closed = new TreeMap<>();
    private final NavigableMap<Day, UsageStatement> statements = new TreeMap<>();

    /** Creates a fold that keeps the lines of wanted days only. */
    public ClosedDays(Predicate<Day> requested) {
        this.requested = requested;
    }

    /** Applies the next event in log order. */
    public void apply(UsageEvent event) {
        Closing closing = new Closing(event.commandId(), event.day());
        switch (event) {
            case UsageRecorded stated -> {
                if (requested.test(stated.day()) && !closed.containsKey(stated.day())) {
                    open.computeIfAbsent(closing, _ -> new ArrayList<>()).add(stated.usage());
                }
            }
            case DayClosed end -> {
                List<AccountUsage> lines =
                        Optional.ofNullable(open.remove(closing)).orElse(List.of());
                if (closed.putIfAbsent(end.day(), end) == null && requested.test(end.day())) {
                    requireComplete(end, lines);
                    statements.put(end.day(), new UsageStatement(end.day(), lines));
                }
            }
        }
    }

    private static void requireComplete(DayClosed end, List<AccountUsage> lines) {
        if (lines.size() != end.lineCount()) {
            throw new IllegalStateException(
                    "the statement of %s has %d of %d lines"
                            .formatted(end.day(), lines.size(), end.lineCount()));
        }
    }

    /** Returns the last closed day. */
    public Optional<Day> last() {
        return closed.isEmpty() ? Optional.empty() : Optional.of(closed.lastKey());
    }

    /**
     * Returns the wanted days before the last closed one that have no statement, from the cluster's
     * first day on.
     */
    public List<Day> missing(Day first) {
        if (closed.isEmpty()) {
            return List.of();
        }
        return Stream.iterate(
                        Collections.min(List.of(first, closed.firstKey())),
                        day -> day.compareTo(closed.lastKey()) < 0,
                        day -> day.plus(1))
                .filter(day -> requested.test(day) && !closed.containsKey(day))
                .toList();
    }

    public Optional<DayClosed> end(Day day) {
        return Optional.ofNullable(closed.get(day));
    }

    /** Returns the statements of the wanted days, in order. */
    public List<UsageStatement> statements() {
        return List.copyOf(statements.values());
    }
}
