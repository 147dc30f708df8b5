package io.cyxcloud.perf.kernel;

import io.cyxcloud.shardstore.hash.Blake3;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.crypto.digests.Blake3Digest;

/**
 * Compares BLAKE3 of off-heap shards, singly and a stripe at a time, with BouncyCastle's BLAKE3 of
 * an array.
 */
final class Blake3Family implements KernelFamily {
    private static final String TASK = "BLAKE3";
    private static final int STRIPE = 14;

    @Override
    public List<KernelCase> cases() {
        List<KernelCase> cases = new ArrayList<>();
        for (ShardSize size :
                List.of(ShardSize.TINY, ShardSize.SMALL, ShardSize.BLOCK, ShardSize.OF_4_MIB)) {
            int bytes = size.bytes();
            cases.add(
                    new KernelCase(TASK, size.text(), "cyxcloud", false, bytes, () -> ours(bytes)));
            cases.add(
                    new KernelCase(
                            TASK,
                            size.text(),
                            "cyxcloud, 14 at once",
                            false,
                            (long) STRIPE * bytes,
                            () -> batched(bytes)));
            cases.add(
                    new KernelCase(
                            TASK,
                            size.text(),
                            "BouncyCastle",
                            true,
                            bytes,
                            () -> bouncyCastle(bytes)));
        }
        return cases;
    }

    private static Workload ours(int bytes) {
        ByteBuffer shard = ByteBuffer.allocateDirect(bytes).put(KernelInput.array(bytes)).flip();
        return () -> Blake3.hash(shard);
    }

    private static Workload batched(int bytes) {
        List<MemorySegment> shards = List.of(KernelInput.segments(STRIPE, bytes));
        return () -> Blake3.hashAll(shards);
    }

    private static Workload bouncyCastle(int bytes) {
        byte[] shard = KernelInput.array(bytes);
        byte[] digest = new byte[Blake3.DIGEST_BYTES];
        Blake3Digest blake3 = new Blake3Digest();
        return () -> {
            blake3.update(shard, 0, shard.length);
            blake3.doFinal(digest, 0);
            return digest;
        };
    }
}
