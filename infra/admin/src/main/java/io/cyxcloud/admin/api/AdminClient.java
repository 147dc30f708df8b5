package io.cyxcloud.admin.api;

import java.io.IOException;

/** Calls the admin API, over HTTP or in this process. Blocking and thread-safe. */
public interface AdminClient extends AutoCloseable {
    /**
     * Sends a request once. After an error with status 503, a change may still be applied.
     *
     * @throws OperatorException if the request is rejected or gets no response
     */
    <Q extends Record, R> R call(Endpoint<Q, R> endpoint, Q request)
            throws IOException, InterruptedException;

    @Override
    void close();
}
