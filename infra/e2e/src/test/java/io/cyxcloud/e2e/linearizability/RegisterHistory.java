package io.cyxcloud.e2e.linearizability;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * The operations that all clients observed on a few keys. Each written body encodes a unique
 * number. Thread-safe.
 */
final class RegisterHistory {
    static final String PREFIX = "key-";

    private final Map<String, Queue<Operation>> byKey = new ConcurrentHashMap<>();
    private final Map<String, Integer> byEtag = new ConcurrentHashMap<>();
    private final AtomicInteger values = new AtomicInteger();
    private final List<String> keys;

    RegisterHistory(int keyCount) {
        keys = IntStream.range(0, keyCount).mapToObj(i -> PREFIX + i).toList();
        keys.forEach(key -> byKey.put(key, new ConcurrentLinkedQueue<>()));
    }

    List<String> keys() {
        return keys;
    }

    int newValue() {
        int value = values.incrementAndGet();
        byEtag.put(etag(value), value);
        return value;
    }

    void add(String key, Operation operation) {
        operations(key).add(operation);
    }

    Collection<Operation> of(String key) {
        return List.copyOf(operations(key));
    }

    private Queue<Operation> operations(String key) {
        return Objects.requireNonNull(byKey.get(key), key);
    }

    long count() {
        return byKey.values().stream().mapToLong(Queue::size).sum();
    }

    long unknownCount() {
        return byKey.values().stream()
                .flatMap(Queue::stream)
                .filter(one -> one.endNs() == Operation.NEVER)
                .count();
    }

    /** Returns the longest time after {@code fromNs} in which some key had no response, in ns. */
    long longestOutageNs(long fromNs, long untilNs) {
        long longest = 0;
        for (String key : keys) {
            List<Long> responses = new ArrayList<>();
            operations(key).stream()
                    .map(Operation::endNs)
                    .filter(end -> end > fromNs && end < untilNs)
                    .forEach(responses::add);
            responses.add(fromNs);
            responses.add(untilNs);
            responses.sort(Comparator.naturalOrder());
            for (int i = 1; i < responses.size(); i++) {
                longest = Math.max(longest, responses.get(i) - responses.get(i - 1));
            }
        }
        return longest;
    }

    /** Fails with the shortest anomaly unless each key is linearizable. No call may be running. */
    void check() {
        for (String key : keys) {
            if (!LinearizabilityChecker.isLinearizable(of(key))) {
                StringBuilder anomaly = new StringBuilder(key + " is not linearizable:");
                LinearizabilityChecker.shortestAnomaly(of(key))
                        .forEach(one -> anomaly.append("\n  ").append(one));
                throw new AssertionError(anomaly);
            }
        }
    }

    /** Writes the history for inspection, one operation per line, sorted by key and start time. */
    void write(Path file) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String key : keys) {
            operations(key).stream()
                    .sorted(Comparator.comparingLong(Operation::startNs))
                    .forEach(one -> lines.add(key + " " + one));
        }
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, lines);
    }

    static byte[] body(int value) {
        return ("value " + value).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the value in a body, or -1, which no client writes, if the body is not recognized.
     */
    static int value(String body) {
        return body.startsWith("value ")
                ? new BigInteger(body.substring("value ".length())).intValueExact()
                : -1;
    }

    int valueOf(String etag) {
        return byEtag.getOrDefault(etag, -1);
    }

    /** Returns the S3 ETag of a value: the quoted MD5 of its body. */
    static String etag(int value) {
        try {
            return '"'
                    + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(body(value)))
                    + '"';
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
