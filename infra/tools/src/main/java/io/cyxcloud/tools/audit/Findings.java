package io.cyxcloud.tools.audit;

import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.tools.audit.core.Finding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** A bounded, deduplicated set of audit findings. The audit stops when it is full. Thread-safe. */
final class Findings {
    static final int COUNT_MAX = 10_000;

    private final Map<Record, Finding> found = new LinkedHashMap<>();
    private final Function<Finding, Record> identity;
    private Predicate<StreamId> ignored = _ -> false;
    private boolean stopped;

    private Findings(Function<Finding, Record> identity) {
        this.identity = identity;
    }

    /**
     * Creates a set for scanning. It keeps one finding per referencing object, because any of them
     * may be deleted before the recheck.
     */
    static Findings perUse() {
        return new Findings(Finding::subjectWithUse);
    }

    /**
     * Creates a set for reporting. It keeps one finding per subject, preferring one with a
     * referencing object.
     */
    static Findings perSubject() {
        return new Findings(Finding::subject);
    }

    /** Drops all later findings about some streams. */
    synchronized void ignore(Predicate<StreamId> streams) {
        ignored = streams;
    }

    synchronized void add(Finding finding) {
        ChunkId chunk = finding.chunk();
        if (chunk != null && ignored.test(chunk.stream())) {
            return;
        }
        Record key = identity.apply(finding);
        if (found.size() < COUNT_MAX || found.containsKey(key)) {
            found.merge(key, finding, (old, more) -> old.use() == null ? more : old);
        }
    }

    /** Stops the audit after a task has failed. */
    synchronized void stop() {
        stopped = true;
    }

    /** Returns whether the audit should stop. */
    synchronized boolean shouldStop() {
        return stopped || isFull();
    }

    synchronized boolean isFull() {
        return found.size() >= COUNT_MAX;
    }

    synchronized int count() {
        return found.size();
    }

    synchronized List<Finding> all() {
        return List.copyOf(found.values());
    }
}
