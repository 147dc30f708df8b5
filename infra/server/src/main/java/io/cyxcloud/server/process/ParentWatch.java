package io.cyxcloud.server.process;

import java.io.IOException;

/**
 * Stops a child process when its standard input ends. The parent holds the pipe open while the
 * child should run. The pipe also closes when the parent is killed, so no child is orphaned.
 */
public final class ParentWatch {
    private ParentWatch() {}

    /** Calls {@code stop} when the parent closes standard input or exits. */
    public static void start(Runnable stop) {
        Thread.ofPlatform()
                .daemon()
                .name("parent-watch")
                .start(() -> {
                    try {
                        while (System.in.read() >= 0) {
                            // The parent sends no data.
                        }
                    } catch (IOException e) {
                        // Treat a read error as end of input.
                    }
                    stop.run();
                });
    }
}
