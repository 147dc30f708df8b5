package io.cyxcloud.ingest.warmup;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.ReedSolomonFamily;
import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.crypto.SegmentCipher;
import io.cyxcloud.ingest.erasure.Coders;
import io.cyxcloud.ingest.erasure.core.ErasureCode;
import io.cyxcloud.shardstore.hash.MultiBlake3;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;

/**
 * The kernels that every byte passes through. The JIT counts calls, not bytes, so inputs are small.
 * Their shapes vary, because compiled code is discarded when it first takes an unseen branch.
 */
final class Exercises {
    private static final int VECTOR_MEGABYTES_PER_SECOND_MIN = 400;
    private static final int DIGEST_MEGABYTES_PER_SECOND_MIN = 250;
    private static final int DATA_SHARDS_MAX = 12;

    private Exercises() {}

    /** Returns new exercises, for use by one thread. */
    static List<Exercise> create() {
        return List.of(
                coding(4), coding(2), hashing(), encryption(), digest("MD5"), digest("SHA-256"));
    }

    /** Kernels have separate loops for up to two outputs, and for inputs in groups of three. */
    private static Exercise coding(int m) {
        int shardBytes = 2048;
        ErasureCode[] codes = new ErasureCode[DATA_SHARDS_MAX];
        Arrays.setAll(codes, i -> code(i + 1, m));
        MemorySegment[] data = shards(codes.length, shardBytes);
        MemorySegment[] parity = shards(m, shardBytes);
        return new Exercise(
                "RS(k," + m + ")",
                VECTOR_MEGABYTES_PER_SECOND_MIN,
                call -> {
                    int k = 1 + call % codes.length;
                    codes[k - 1].encode(Arrays.copyOf(data, k), parity);
                    return k * shardBytes;
                });
    }

    private static ErasureCode code(int k, int m) {
        return ErasureCode.of(new ReedSolomonFamily(k, m), Coders.chosen());
    }

    private static Exercise hashing() {
        int shardCount = 14;
        MemorySegment[][] pieces = {
            shards(shardCount, 1024), shards(shardCount, 2048), shards(shardCount, 1101)
        };
        return new Exercise(
                "BLAKE3",
                VECTOR_MEGABYTES_PER_SECOND_MIN,
                call -> {
                    MemorySegment[] second = pieces[call % pieces.length];
                    MultiBlake3 hashes = new MultiBlake3(shardCount);
                    hashes.update(pieces[0]);
                    hashes.update(second);
                    var _ = hashes.digests();
                    return shardCount * (int) (pieces[0][0].byteSize() + second[0].byteSize());
                });
    }

    /**
     * The JDK uses its fastest AES-GCM code from 512 bytes on. Only an occasional long segment can
     * reach the required speed, which keeps the other calls cheap.
     */
    private static Exercise encryption() {
        int longBytes = 16 << 10;
        int capacity = longBytes + SegmentCipher.TAG_BYTES;
        ByteBuffer[] plain = {ByteBuffer.allocateDirect(capacity), ByteBuffer.allocate(capacity)};
        ByteBuffer[] encrypted = {
            ByteBuffer.allocateDirect(capacity), ByteBuffer.allocate(capacity)
        };
        SegmentCipher cipher =
                new SegmentCipher(DataKey.generate(), Bytes.copyOf(new byte[8]), new byte[16]);
        return new Exercise(
                "AES-GCM",
                1000,
                call -> {
                    int bytes = call % 64 == 0 ? longBytes : 500 + call % 61;
                    ByteBuffer text = plain[call % 3 % 2];
                    ByteBuffer ciphertext = encrypted[call % 5 % 2];
                    boolean last = call % 2 == 0;
                    cipher.encrypt(call, last, text.clear().limit(bytes), ciphertext.clear());
                    if (!cipher.decrypt(call, last, ciphertext.flip(), text.clear())) {
                        throw new IllegalStateException("AES-GCM rejected its own ciphertext");
                    }
                    return 2 * bytes;
                });
    }

    private static Exercise digest(String algorithm) {
        MessageDigest digest = MessageDigests.of(algorithm);
        ByteBuffer message = ByteBuffer.allocateDirect(8 << 10);
        return new Exercise(
                algorithm,
                DIGEST_MEGABYTES_PER_SECOND_MIN,
                call -> {
                    int bytes = message.capacity() - call % 100;
                    digest.update(message.clear().limit(bytes));
                    if (call % 4 == 0) {
                        var _ = digest.digest();
                    }
                    return bytes;
                });
    }

    private static MemorySegment[] shards(int count, int bytes) {
        Arena arena = Arena.ofAuto();
        MemorySegment[] shards = new MemorySegment[count];
        for (int i = 0; i < count; i++) {
            shards[i] = arena.allocate(bytes);
        }
        return shards;
    }
}
