package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.protocol.ShardException;

/** Delivers requests to one disk, starting them in the order of submission. Thread-safe. */
interface DiskRoute {
    /** Takes ownership of a request. The outcome is reported through its future. */
    void submit(Request<?> request);

    /** Fails a request as soon as its payload can be released. Has no effect once it completed. */
    void cancel(Request<?> request, ShardException cause);

    /**
     * Makes the disk discard an upload whose requests have been cancelled. No limit or queue
     * timeout applies, because the disk would otherwise keep the upload until it expires.
     *
     * @param first the upload's first request; nothing is sent unless it was started
     */
    void abort(long uploadId, Request<?> first);
}
