package io.cyxcloud.machine.peer;

import java.io.IOException;

/** Takes a drained machine or disk out of the cluster. The methods block, on any thread. */
public interface Departures {
    /**
     * Stops this machine's roles and deletes its metadata. It deletes its keys once it is removed.
     *
     * @throws io.cyxcloud.runtime.error.OperatorException if it is not drained
     */
    void leave() throws IOException, InterruptedException;

    /**
     * Retires one of this machine's disks, and deletes the metadata and keys on it.
     *
     * @throws io.cyxcloud.runtime.error.OperatorException if it is not drained
     */
    void retire(int disk) throws IOException, InterruptedException;
}
