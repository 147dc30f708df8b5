package io.cyxcloud.ingest.checksum;

import io.cyxcloud.ingest.checksum.core.Md5Lanes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Hashes concurrent messages together, one per SIMD lane. A single MD5 cannot be vectorized,
 * because each step depends on the previous one. Thread-safe.
 *
 * <p>The group has no thread of its own. While at least {@link Md5Lanes#MESSAGES_MIN} messages are
 * active, each buffers {@value #BLOCK_BYTES} bytes, submits them and starts buffering the next
 * block. A thread that has filled its next block needs the previous one hashed, so it runs a pass
 * over all waiting blocks. If the batch is not full, it first lets a running pass finish and yields
 * for as long as other threads keep adding blocks. There are no timers: no thread waits for
 * another's network I/O, and a lone thread proceeds immediately.
 *
 * <p>An abandoned message needs no closing. Its submitted block, if any, is hashed in the next pass
 * and discarded. At most {@link Md5Lanes#MESSAGES_MAX} blocks wait at a time.
 */
public final class Md5Group {
    /** The group shared by all messages in this process. */
    public static final Md5Group SHARED = new Md5Group(Md5Lanes.MESSAGES_MAX);

    /** The size of a submitted block. Sixteen blocks and their copies fit in an L2 cache. */
    static final int BLOCK_BYTES = 32 << 10;

    /** The number of recent blocks used to estimate how many messages are active. */
    private static final int RECENT_BLOCKS = 16;

    /**
     * While fewer passes are running, cores are idle, so a small batch does not wait for another
     * pass.
     */
    private static final int EAGER_PASSES_MAX =
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

    private final int messagesMax;
    private final AtomicLong opened = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();

    /** Signalled when a pass ends. */
    private final Condition passEnded = lock.newCondition();

    private final Deque<Md5Block> waiting = new ArrayDeque<>();
    private final long[] recent = new long[RECENT_BLOCKS];
    private int recentAt;
    private int passesRunning;
    private long passesEnded;

    /** The number of distinct messages among the recent blocks. Written under the lock. */
    private volatile int activeMessages;

    Md5Group(int messagesMax) {
        this.messagesMax = messagesMax;
    }

    /** Starts a new message. */
    public Md5 open() {
        return new Md5(this, opened.incrementAndGet());
    }

    /** Returns whether enough messages are active to hash them together. */
    boolean shouldBatch() {
        return activeMessages >= Md5Lanes.MESSAGES_MIN && messagesMax >= Md5Lanes.MESSAGES_MIN;
    }

    /** Records that the message has received another block of data. */
    void recordActivity(long message) {
        lock.lock();
        try {
            recent[recentAt] = message;
            recentAt = (recentAt + 1) % RECENT_BLOCKS;
            activeMessages = countDistinct(recent);
        } finally {
            lock.unlock();
        }
    }

    private static int countDistinct(long[] messages) {
        int count = 0;
        for (int i = 0; i < messages.length; i++) {
            int same = 0;
            while (messages[same] != messages[i]) {
                same++;
            }
            count += same == i && messages[i] != 0 ? 1 : 0;
        }
        return count;
    }

    /** Submits a block for hashing. Its message must have no other block pending. */
    void submit(Md5Block block) {
        List<Md5Block> batch = List.of();
        lock.lock();
        try {
            waiting.add(block);
            if (waiting.size() >= messagesMax) {
                batch = claimBatch(block);
            }
        } finally {
            lock.unlock();
        }
        run(batch);
    }

    /** Blocks until this thread or another has hashed the block. */
    void awaitHashed(Md5Block block) {
        awaitFullerBatch(block);
        List<Md5Block> batch = List.of();
        lock.lock();
        try {
            while (block.phase == Md5Block.Phase.RUNNING) {
                passEnded.awaitUninterruptibly();
            }
            if (block.phase == Md5Block.Phase.WAITING) {
                batch = claimBatch(block);
            }
        } finally {
            lock.unlock();
        }
        run(batch);
        if (block.phase == Md5Block.Phase.FAILED) {
            throw new IllegalStateException("the pass that hashed this block failed");
        }
    }

    /** Lets other threads submit their blocks for as long as the batch keeps growing. */
    @SuppressWarnings("ThreadPriorityCheck") // scheduling affects only speed, not correctness
    private void awaitFullerBatch(Md5Block block) {
        lock.lock();
        try {
            long before = passesEnded;
            while (passesRunning >= EAGER_PASSES_MAX
                    && passesEnded == before
                    && freeLanes(block) > 0) {
                passEnded.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
        int previousFreeCount = Integer.MAX_VALUE;
        for (int freeCount = lockAndCountFreeLanes(block);
                0 < freeCount && freeCount < previousFreeCount; ) {
            previousFreeCount = freeCount;
            Thread.yield();
            freeCount = lockAndCountFreeLanes(block);
        }
    }

    private int lockAndCountFreeLanes(Md5Block block) {
        lock.lock();
        try {
            return freeLanes(block);
        } finally {
            lock.unlock();
        }
    }

    /** Returns how many more blocks could join this block's batch. Requires the lock. */
    private int freeLanes(Md5Block block) {
        return block.phase == Md5Block.Phase.WAITING
                ? Math.min(activeMessages, messagesMax) - waiting.size()
                : 0;
    }

    /**
     * Claims the block, plus other waiting blocks if there are enough to vectorize. Requires the
     * lock.
     */
    private List<Md5Block> claimBatch(Md5Block block) {
        List<Md5Block> batch = new ArrayList<>(messagesMax);
        boolean together = waiting.size() >= Md5Lanes.MESSAGES_MIN;
        waiting.remove(block);
        batch.add(block);
        while (together && batch.size() < messagesMax && !waiting.isEmpty()) {
            batch.add(waiting.remove());
        }
        batch.forEach(taken -> taken.phase = Md5Block.Phase.RUNNING);
        passesRunning++;
        return batch;
    }

    private void run(List<Md5Block> batch) {
        if (batch.isEmpty()) {
            return;
        }
        Md5Block.Phase outcome = Md5Block.Phase.FAILED;
        try {
            Md5Lanes.update(batch.stream().map(Md5Block::run).toList());
            outcome = Md5Block.Phase.DONE;
        } finally {
            lock.lock();
            try {
                for (Md5Block block : batch) {
                    block.phase = outcome;
                }
                passesRunning--;
                passesEnded++;
                passEnded.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
