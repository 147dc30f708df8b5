package io.cyxcloud.shardstore.client;

import io.cyxcloud.shardstore.protocol.ShardException;

/** Delivers requests to one node, starting them in the order of submission. Thread-safe. */
interface NodeRoute {
    /** Takes ownership of a request. The outcome is reported through its future. */
    void submit(Request<?> request);

    /** Fails a request as soon as its payload can be released. Has no effect once it completed. */
    void cancel(Request<?> request, ShardException cause);
}
