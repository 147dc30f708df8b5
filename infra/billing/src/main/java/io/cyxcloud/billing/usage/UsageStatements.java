package io.cyxcloud.billing.usage;

import io.cyxcloud.billing.usage.UsageLog.Derived;
import io.cyxcloud.billing.usage.core.ClosedDays;
import io.cyxcloud.billing.usage.core.DayRange;
import io.cyxcloud.billing.usage.core.UsageStatement;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.Day;
import io.cyxcloud.events.usage.UsageEvent;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.events.usage.UsageEvent.UsageRecorded;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.time.YearMonth;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads the daily usage statements in the log and appends statements for completed days. */
public final class UsageStatements {
    /** All of a day's records are in the log by this long after midnight. */
    private static final long CLOSE_DELAY_MS = 3_600_000;

    /** The limit per batch, because each day's counters are held in memory. */
    private static final int DAYS_MAX = 62;

    private final KafkaAccess kafka;
    private final UsageLog log;

    public UsageStatements(KafkaAccess kafka) {
        this.kafka = kafka;
        this.log = new UsageLog(kafka);
    }

    /** Reads the closed days, keeping the lines of wanted days only. */
    public ClosedDays read(Predicate<Day> requested) {
        ClosedDays days = new ClosedDays(requested);
        log.readAll(List.of(Topics.USAGE_EVENTS), entry -> days.apply((UsageEvent) entry.value()));
        return days;
    }

    /**
     * Returns the oldest completed days that are not closed (at most 62), or empty if there are
     * none. Days that have {@link #expired} are skipped.
     */
    public Optional<DayRange> due(long nowMs) {
        Day last = Day.of(nowMs - CLOSE_DELAY_MS).plus(-1);
        return firstOpen()
                .map(day -> Collections.max(List.of(day, log.firstKeptDay())))
                .filter(day -> day.compareTo(last) <= 0)
                .map(day -> DayRange.of(day, earlier(last, day.plus(DAYS_MAX - 1))));
    }

    /** Returns the days after the last closed one that can no longer be computed. */
    public Optional<DayRange> expired() {
        Day kept = log.firstKeptDay();
        return firstOpen()
                .filter(day -> day.compareTo(kept) < 0)
                .map(day -> new DayRange(day, kept.beginMs()));
    }

    private static Day earlier(Day a, Day b) {
        return a.compareTo(b) <= 0 ? a : b;
    }

    /**
     * Computes and appends the statements of some days. After an interruption, the next run resumes
     * at the first unclosed day. If two runs close the same day, the first wins.
     */
    public List<UsageStatement> close(DayRange days, long nowMs) throws IOException {
        Derived derived = log.derive(days, null);
        CommandId command = new CommandId(UUID.randomUUID());
        try (EventLog events = new EventLog(kafka, "cyxcloud-usage", EventLog.Limits.LOW_LATENCY)) {
            for (UsageStatement statement : derived.statements()) {
                Day day = statement.day();
                List<AccountUsage> lines = statement.lines();
                append(events, lines.stream().map(line -> new UsageRecorded(command, day, line)));
                DayClosed end = new DayClosed(command, day, lines.size(), derived.ends(), nowMs);
                append(events, Stream.of(end));
            }
        } catch (CompletionException e) {
            throw new OperatorException(
                    "cannot append to the log; run the command again to resume: " + e.getMessage(),
                    e);
        }
        return derived.statements();
    }

    /** Closes every day that is due, in batches, and passes each statement to the sink. */
    public void closeDue(long nowMs, Consumer<UsageStatement> sink) throws IOException {
        for (Optional<DayRange> due = due(nowMs); due.isPresent(); due = due(nowMs)) {
            close(due.get(), nowMs).forEach(sink);
        }
    }

    private static void append(EventLog log, Stream<? extends UsageEvent> events) {
        CompletableFuture.allOf(
                        events.map(event ->
                                        log.append(
                                                Topics.USAGE_EVENTS,
                                                RecordKeys.ofText(event.day().value()),
                                                event))
                                .toArray(CompletableFuture[]::new))
                .join();
    }

    /** Recomputes a closed day's statement from the same log offsets. */
    public UsageStatement recompute(DayClosed closed) throws IOException {
        return log.derive(DayRange.of(closed.day(), closed.day()), closed.endOffsets())
                .statements()
                .getFirst();
    }

    /** Provisional statements for the days of a month (UTC) that are not closed, up to now. */
    public List<UsageStatement> provisional(YearMonth month, long nowMs) throws IOException {
        Day today = Day.of(nowMs);
        Day firstOpen = firstOpen().filter(day -> day.compareTo(today) < 0).orElse(today);
        long beginMs = Math.max(firstOpen.beginMs(), beginMs(month));
        long endMs = Math.min(nowMs, beginMs(month.plusMonths(1)));
        return beginMs < endMs
                ? log.derive(new DayRange(Day.of(beginMs), endMs), null).statements()
                : List.of();
    }

    /** Returns a month's {@link ClosedDays#missing} days. Reads the log only if it has a gap. */
    public List<Day> missing(ClosedDays closed, YearMonth month) {
        return closed.missing(Day.of(beginMs(month))).isEmpty()
                ? List.of()
                : log.firstDay().map(closed::missing).orElse(List.of());
    }

    private static long beginMs(YearMonth month) {
        return month.atDay(1).toEpochDay() * Day.LENGTH_MS;
    }

    private Optional<Day> firstOpen() {
        return read(_ -> false).last().map(closed -> closed.plus(1)).or(log::firstDay);
    }
}
