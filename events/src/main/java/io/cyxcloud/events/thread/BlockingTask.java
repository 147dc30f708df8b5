package io.cyxcloud.events.thread;

import java.io.IOException;

/** A task without a result that may block on I/O. */
@FunctionalInterface
public interface BlockingTask {
    void run() throws IOException, InterruptedException;
}
