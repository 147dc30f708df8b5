package io.cyxcloud.runtime.context;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes resources in reverse order of registration. A failure to close one does not affect the
 * others.
 */
public final class CloseableStack implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CloseableStack.class);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private volatile Runnable abandonment = () -> {};

    /** Sets what {@link #abandon} does. */
    public void onAbandon(Runnable action) {
        abandonment = action;
    }

    /** Tells the resources, before {@link #close}, not to wait for their disk. Does not block. */
    public void abandon() {
        abandonment.run();
    }

    public synchronized <T extends AutoCloseable> T add(T resource) {
        opened.push(resource);
        return resource;
    }

    @Override
    public void close() {
        // An interrupted startup must still release its resources.
        boolean interrupted = Thread.interrupted();
        closeAll();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeAll() {
        while (true) {
            AutoCloseable last;
            synchronized (this) {
                last = opened.poll();
            }
            if (last == null) {
                return;
            }
            try {
                last.close();
            } catch (Exception e) {
                LOG.warn("failed to close {}", last, e);
            }
        }
    }
}
