package io.cyxcloud.perf.s3;

import io.cyxcloud.perf.measure.Median;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Numbered objects below a prefix. Their keys are spread over {@link #DIRECTORIES} directories, in
 * an order that is unrelated to their numbers. Every response is verified, and a method throws
 * unless all its requests succeed after retries. Not thread-safe.
 */
public record KeySpace(S3Load load, Payload payload, String prefix) {
    /** As many as one page lists. */
    public static final int DIRECTORIES = 1_000;

    private static final int PAGE_KEYS = 1_000;

    /** Commits share a sync, so many in flight are cheaper. The smallest gateway admits 128. */
    private static final int CONCURRENCY = 120;

    private static final int BYTES_IN_FLIGHT_MAX = 128 << 20;
    private static final int DELETE_CONCURRENCY = 4;
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    /** Stores the objects from one number up to another, which is excluded. */
    public void put(long from, long end) throws IOException, InterruptedException {
        load.runAll(
                "store objects",
                concurrency(),
                end - from,
                (session, i) -> {
                    session.put(
                            key(from + i), payload.body(from + i), RequestSigner.UNSIGNED_PAYLOAD);
                    return false;
                });
    }

    /** Reads a sample of the first {@code storedCount} objects, which the seed selects. */
    public void get(long count, long storedCount, long seed)
            throws IOException, InterruptedException {
        load.runAll(
                "read objects",
                concurrency(),
                count,
                (session, i) -> {
                    long number = new SplittableRandom(seed * count + i).nextLong(storedCount);
                    session.get(key(number), new BodyCheck(payload, number, true));
                    return true;
                });
    }

    /** Returns all keys in order, and throws unless there are as many as expected. */
    public List<String> list(long expectedCount) throws IOException {
        List<String> keys = new ArrayList<>();
        try (S3Session session = load.session()) {
            List<String> token = List.of("");
            while (!token.isEmpty()) {
                String page = session.list(prefix, "", token.getFirst());
                keys.addAll(S3Session.elements(page, "Key"));
                token = S3Session.elements(page, "NextContinuationToken");
            }
        }
        requireCount(keys.size(), expectedCount);
        return keys;
    }

    /** Lists the first page repeatedly, which must be full, and returns the median time in ms. */
    public double pageMs(String delimiter, int rounds) throws IOException {
        double[] timesMs = new double[rounds];
        try (S3Session session = load.session()) {
            for (int round = 0; round < rounds; round++) {
                long startNs = System.nanoTime();
                String page = session.list(prefix, delimiter, "");
                timesMs[round] = (System.nanoTime() - startNs) / 1e6;
                String item = delimiter.isEmpty() ? "Key" : "CommonPrefixes";
                requireCount(S3Session.elements(page, item).size(), PAGE_KEYS);
            }
        }
        return Median.of(timesMs);
    }

    /** Deletes keys with DeleteObjects. */
    public void delete(List<String> keys) throws IOException, InterruptedException {
        int requestCount = Math.ceilDiv(keys.size(), PAGE_KEYS);
        load.runAll(
                "delete objects",
                DELETE_CONCURRENCY,
                requestCount,
                (session, i) -> {
                    int from = Math.toIntExact(i * PAGE_KEYS);
                    session.delete(keys.subList(from, Math.min(keys.size(), from + PAGE_KEYS)));
                    return false;
                });
    }

    public String key(long number) {
        return prefix + number % DIRECTORIES + "/" + HexFormat.of().toHexDigits(number * SPREAD);
    }

    private int concurrency() {
        return Math.clamp(BYTES_IN_FLIGHT_MAX / payload.sizeBytes(), 1, CONCURRENCY);
    }

    private void requireCount(long count, long expected) throws IOException {
        if (count != expected) {
            throw new IOException(
                    "listed " + count + " items below " + prefix + ", but expected " + expected);
        }
    }
}
