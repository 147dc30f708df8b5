package io.cyxcloud.server.machine;

import java.io.IOException;

/** Recreates a file of the run directory. It is called after any file there was deleted. */
public interface Restoration {
    /** Runs on a background thread, and may block. The file may still exist. */
    void restore() throws IOException;
}
