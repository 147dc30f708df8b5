package io.cyxcloud.shardstore.engine.write;

import io.cyxcloud.shardstore.engine.log.Reservation;
import io.cyxcloud.shardstore.protocol.ShardException;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A step of a streamed shard that waits for the committer.
 *
 * @param bytes the next bytes, of which the piece owns one reference; empty if the piece only keeps
 *     its place in the order of completions; null to abort the reservation
 * @param done completes after the bytes are released
 */
record PendingPiece(
        StreamedPut put,
        Reservation reservation,
        @Nullable ByteBuf bytes,
        CompletableFuture<Void> done) {
    void writeTo(CommitLog log) {
        if (bytes == null) {
            log.abort(reservation);
        } else if (bytes.isReadable() && !log.write(reservation, bytes)) {
            put.abort();
        }
        complete(reservation.failure());
    }

    void complete(@Nullable ShardException failure) {
        if (bytes != null) {
            bytes.release();
        }
        if (failure == null) {
            done.complete(null);
        } else {
            done.completeExceptionally(failure);
        }
    }
}
