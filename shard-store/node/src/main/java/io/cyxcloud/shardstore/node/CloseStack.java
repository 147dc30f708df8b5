package io.cyxcloud.shardstore.node;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes registered resources once, in reverse order. A failure to close one resource does not
 * affect the others.
 */
final class CloseStack {
    private static final Logger LOG = LoggerFactory.getLogger(CloseStack.class);

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private boolean closed;

    /** Registers a resource, or closes it immediately if this stack is already closed. */
    synchronized <T extends AutoCloseable> T add(T resource) {
        if (closed) {
            close(resource);
        } else {
            resources.push(resource);
        }
        return resource;
    }

    /**
     * Closes all resources and waits until they are closed. Returns false if another call closed
     * them.
     */
    synchronized boolean close() {
        boolean first = !closed;
        closed = true;
        for (@Nullable AutoCloseable last = resources.poll();
                last != null;
                last = resources.poll()) {
            close(last);
        }
        return first;
    }

    private static void close(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            LOG.error("failed to close {}", resource, e);
        }
    }
}
