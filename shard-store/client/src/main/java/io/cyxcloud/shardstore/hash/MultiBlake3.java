package io.cyxcloud.shardstore.hash;

import io.cyxcloud.events.value.Bytes;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.List;

/**
 * Hashes several equally long inputs that arrive piece by piece, such as the shards of a chunk. Not
 * thread-safe.
 */
public final class MultiBlake3 {
    private final Blake3[] hashes;

    /** Creates an unkeyed hasher for {@code inputCount} inputs. */
    public MultiBlake3(int inputCount) {
        hashes = new Blake3[inputCount];
        Arrays.setAll(hashes, _ -> new Blake3());
    }

    /**
     * Adds the next piece of every input. The pieces are not retained.
     *
     * @throws IllegalArgumentException unless there is one piece per input and all have one size
     */
    public void update(MemorySegment[] pieces) {
        if (pieces.length != hashes.length) {
            throw new IllegalArgumentException(
                    "expected " + hashes.length + " pieces, but got " + pieces.length);
        }
        for (MemorySegment piece : pieces) {
            if (piece.byteSize() != pieces[0].byteSize()) {
                throw new IllegalArgumentException("piece sizes differ");
            }
        }
        for (int i = 0; i < pieces.length; i++) {
            hashes[i].update(pieces[i]);
        }
    }

    /** Returns the digest of each input. */
    public List<Bytes> digests() {
        return Arrays.stream(hashes).map(Blake3::digest).toList();
    }
}
