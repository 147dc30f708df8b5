package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.shardstore.hash.Blake3;
import io.cyxcloud.shardstore.hash.MultiBlake3;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Encodes the stripes of one chunk in order, and hashes its shards. Not thread-safe. */
final class StripeEncoder {
    private final Semaphore coders;
    private @Nullable MultiBlake3 hasher;

    StripeEncoder(Semaphore coders) {
        this.coders = coders;
    }

    /** Adds the parity and hashes the cells. Returns the shard hashes after the last stripe. */
    @Nullable List<Bytes> encode(Stripe stripe, boolean last) throws InterruptedException {
        coders.acquire();
        try {
            MemorySegment[] cells = stripe.encode();
            if (hasher == null && last) {
                return Blake3.hashAll(Arrays.asList(cells));
            }
            if (hasher == null) {
                hasher = new MultiBlake3(cells.length);
            }
            hasher.update(cells);
            return last ? hasher.digests() : null;
        } finally {
            coders.release();
        }
    }
}
