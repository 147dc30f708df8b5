package io.cyxcloud.admin.cluster;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Keeps the last hour of samples, at most one per five seconds. Thread-safe. */
public final class SampleHistory {
    static final int SAMPLES_MAX = 720;
    static final long INTERVAL_MS = 5_000;

    private final Deque<Sample> samples = new ArrayDeque<>();

    /** Adds a sample unless the previous one is too recent. */
    public synchronized void add(Sample sample) {
        Sample last = samples.peekLast();
        if (last != null && sample.atMs() - last.atMs() < INTERVAL_MS) {
            return;
        }
        if (samples.size() == SAMPLES_MAX) {
            samples.removeFirst();
        }
        samples.addLast(sample);
    }

    /** Returns the samples, oldest first. */
    public synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }
}
