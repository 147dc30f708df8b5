package io.cyxcloud.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A parser with valid inputs, and the limits that it must keep on any input. Not thread-safe.
 *
 * @param heapMibMax the heap that one input may allocate on the calling thread, including garbage
 * @param seeds inputs that the parser must accept
 * @param errors the only exceptions that it may throw
 */
public record FuzzTarget(int heapMibMax, List<byte[]> seeds, List<Class<?>> errors, Parser parser) {
    private static final long CPU_MS_MAX = 250;
    private static final int STRETCH_BYTES = 16 << 10;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Reads one input, which it may change. */
    public interface Parser {
        void parse(byte[] input) throws Exception;
    }

    /** An input took too much heap or processor time. */
    static final class LimitExceeded extends AssertionError {
        LimitExceeded(String message) {
            super(message);
        }
    }

    /** Encodes each character of the texts as one byte. */
    public static List<byte[]> bytes(String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(ISO_8859_1)).toList();
    }

    /** Requires that the seeds are accepted, and checks 200 fixed mutations of them. */
    public void checkSeeds() throws Exception {
        for (byte[] seed : seeds) {
            parser.parse(seed.clone());
        }
        Random random = new Random(0);
        for (int i = 0; i < 200; i++) {
            byte[] input = seeds.get(i % seeds.size()).clone();
            input[random.nextInt(input.length)] = (byte) random.nextInt();
            explore(
                    random.nextInt(4) == 0
                            ? Arrays.copyOf(input, random.nextInt(input.length))
                            : input);
        }
    }

    /**
     * Checks an input. One in 32 is checked again with a piece repeated: that adds no coverage, so
     * a fuzzer would not try it, but it exposes recursion and backtracking.
     */
    void explore(byte[] input) {
        var _ = accepts(input);
        var random = new SplittableRandom(Arrays.hashCode(input));
        if (input.length > 0 && random.nextInt(32) == 0) {
            var text = new StringBuilder(new String(input, ISO_8859_1));
            int from = random.nextInt(input.length);
            int length = 1 + random.nextInt(Math.min(input.length - from, 1 << random.nextInt(8)));
            text.insert(from, text.substring(from, from + length).repeat(STRETCH_BYTES / length));
            var _ = accepts(text.toString());
        }
    }

    /** Like {@link #accepts(byte[])}, with one byte for each character. */
    public boolean accepts(String input) {
        return accepts(input.getBytes(ISO_8859_1));
    }

    /**
     * Returns false if the parser throws a declared error.
     *
     * @throws AssertionError for another exception, or if it exceeds a limit three times. Earlier
     *     attempts may pay for loading classes.
     */
    public boolean accepts(byte[] input) {
        for (int attempt = 1; ; attempt++) {
            long startBytes = THREADS.getCurrentThreadAllocatedBytes();
            long startNs = THREADS.getCurrentThreadCpuTime();
            boolean accepted = run(input);
            long cpuMs = (THREADS.getCurrentThreadCpuTime() - startNs) / 1_000_000;
            long heapMib = (THREADS.getCurrentThreadAllocatedBytes() - startBytes) >> 20;
            if (heapMib < heapMibMax && cpuMs < CPU_MS_MAX) {
                return accepted;
            }
            if (attempt == 3) {
                throw new LimitExceeded(
                        "%d bytes took %d MiB and %d ms".formatted(input.length, heapMib, cpuMs));
            }
        }
    }

    private boolean run(byte[] input) {
        try {
            parser.parse(input.clone());
            return true;
        } catch (Exception e) {
            if (errors.stream().noneMatch(error -> error.isInstance(e))) {
                throw new AssertionError("undeclared " + e, e);
            }
            return false;
        }
    }
}
