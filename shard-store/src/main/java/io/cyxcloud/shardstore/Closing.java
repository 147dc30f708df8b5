package io.cyxcloud.shardstore;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes registered resources once, in reverse order. A failure to close one resource does not affect the others.
 */
final class Closing {
    private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private boolean closed;

    /**
 * Registers a resource, or closes it immediately if this stack is already closed.
 */
    synchronized <T extends AutoCloseable> T add(T one) {
        if (closed) {
            close(one);
        } else {
            opened.push(one);
        }
        return one;
    }

    /**
 * Closes all resources and waits until they are closed. Returns false if another call closed them.
 */
    synchronized boolean close() {
        boolean first = !closed;
        closed = true;
        for (@Nullable AutoCloseable last = opened.poll(); last != null; last = opened.poll()) {
            close(last);
        }
        return first;
    }

    private static void close(AutoCloseable one) {
        try {
            one.close();
        } catch (Exception e) {
            LOG.error("failed to close {}", one, e);
        }
    }
}
