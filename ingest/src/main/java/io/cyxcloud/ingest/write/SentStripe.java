package io.cyxcloud.ingest.write;

import io.cyxcloud.events.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An encoded stripe whose cells are being sent. It is released when the last of them has ended.
 * Once the stripe is needed only for slower disks, it counts toward their backlogs. Guarded by the
 * monitor of its {@link ChunkPush}.
 */
final class SentStripe {
    final Stripe stripe;

    /** The hashes of the shards if this is the chunk's last stripe, otherwise null. */
    final @Nullable List<Bytes> hashes;

    private final List<ShardPush> outstanding = new ArrayList<>();
    private int consumedCount;
    private boolean backlogged;

    /** Takes ownership of the stripe. At least one cell must be sent. */
    SentStripe(Stripe stripe, @Nullable List<Bytes> hashes) {
        this.stripe = stripe;
        this.hashes = hashes;
    }

    void cellSent(ShardPush push) {
        push.sentCount++;
        outstanding.add(push);
        if (backlogged) {
            push.backlog.add(stripe.memoryBytes());
        }
    }

    /** Records the end of a cell. Returns whether it was the last, which releases the stripe. */
    boolean cellEnded(ShardPush push, boolean consumed, int quorum) {
        outstanding.remove(push);
        push.backlog.requestEnded(backlogged ? stripe.memoryBytes() : 0, consumed);
        if (consumed) {
            push.consumedCount++;
            if (++consumedCount == quorum) {
                addToBacklogs();
            }
        }
        if (outstanding.isEmpty()) {
            stripe.close();
        }
        return outstanding.isEmpty();
    }

    void addToBacklogs() {
        if (!backlogged) {
            backlogged = true;
            for (ShardPush push : outstanding) {
                push.backlog.add(stripe.memoryBytes());
            }
        }
    }
}
