package io.cyxcloud.testkit.cluster;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Ports for listeners that start later, or stop and start again. The kernel could give a port that
 * it chose to another test JVM meanwhile, so each JVM claims its own range below the ephemeral
 * ports. Thread-safe.
 */
public final class TestPorts {
    private static final int FIRST = 16_000;
    private static final int END = 32_000;
    private static final int RANGE_SIZE = 2_000;

    /** Listens on the first port of the range until the JVM exits. */
    private static @Nullable ServerSocket claim;

    private static int offset = 1;

    private TestPorts() {}

    /** Returns a free port. */
    public static int next() throws IOException {
        return next(1);
    }

    /**
     * Returns the first of {@code count} consecutive free ports. A port is returned again only
     * after the whole range has been used.
     */
    public static synchronized int next(int count) throws IOException {
        if (claim == null) {
            claim = claimRange();
        }
        for (int tried = 0; tried < RANGE_SIZE; tried += count) {
            if (offset + count > RANGE_SIZE) {
                offset = 1;
            }
            int first = claim.getLocalPort() + offset;
            offset += count;
            if (IntStream.range(first, first + count).allMatch(TestPorts::isFree)) {
                return first;
            }
        }
        throw new IOException("no %d free ports after %d".formatted(count, claim.getLocalPort()));
    }

    private static ServerSocket claimRange() throws IOException {
        IOException failure = new IOException("other test JVMs have claimed all port ranges");
        for (int first = FIRST; first < END; first += RANGE_SIZE) {
            try {
                return new ServerSocket(first);
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static boolean isFree(int port) {
        try (ServerSocket _ = new ServerSocket(port)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
