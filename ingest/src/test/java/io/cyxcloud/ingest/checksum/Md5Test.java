package io.cyxcloud.ingest.checksum;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.ingest.checksum.core.Md5Lanes;
import io.cyxcloud.testkit.Seeds;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class Md5Test {
    private static final int TIMEOUT_S = 60;
    private final long seed = Seeds.next();
    private final Random random = new Random(seed);
    private final Md5Group group = new Md5Group(Md5Lanes.MESSAGES_MAX);

    @Test
    void hashesSingleMessage() {
        for (int length : new int[] {0, 1, 55, 56, 63, 64, 65, 127, 128, 129, 32_768, 1_000_003}) {
            assertThat(hash(group, message(random, length), random))
                    .as("%d bytes, seed %d", length, seed)
                    .isTrue();
        }
    }

    /** Interleaves messages on one thread, so that the seed determines the order of all steps. */
    @Test
    void anyInterleavingMatchesJdkDigests() {
        for (int round = 0; round < 10; round++) {
            List<InterleavedMessage> turns = new ArrayList<>();
            for (int i = 1 + random.nextInt(24); i > 0; i--) {
                turns.add(new InterleavedMessage(message(random, random.nextInt(300_000))));
            }
            while (!turns.isEmpty()) {
                InterleavedMessage turn = turns.get(random.nextInt(turns.size()));
                if (random.nextInt(200) == 0) {
                    turns.remove(turn); // abandoned
                } else if (turn.at < turn.message.length) {
                    turn.step();
                } else {
                    assertThat(turn.md5.digest()).as("seed %d", seed).isEqualTo(jdk(turn.message));
                    turns.remove(turn);
                }
            }
        }
    }

    @Test
    void hashesConcurrentMessages()
            throws ExecutionException, InterruptedException, TimeoutException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Boolean>> all = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                Random own = new Random(random.nextLong());
                all.add(
                        threads.submit(() -> {
                            byte[] message = message(own, own.nextInt(2 << 20));
                            return own.nextInt(8) == 0
                                    ? abandon(message)
                                    : hash(group, message, own);
                        }));
            }
            for (Future<Boolean> one : all) {
                assertThat(one.get(TIMEOUT_S, TimeUnit.SECONDS)).as("seed %d", seed).isTrue();
            }
        }
    }

    @Test
    void doesNotBatchWithSingleLane() {
        Md5Group alone = new Md5Group(1);
        for (int i = 0; i < 20; i++) {
            alone.recordActivity(i + 1);
        }
        assertThat(alone.shouldBatch()).isFalse();
        assertThat(hash(alone, message(random, 200_000), random)).isTrue();
    }

    private boolean abandon(byte[] message) {
        Md5 md5 = group.open();
        md5.update(ByteBuffer.wrap(message));
        return true;
    }

    private static boolean hash(Md5Group group, byte[] message, Random random) {
        Md5 md5 = group.open();
        for (int at = 0; at < message.length; ) {
            at += update(md5, message, at, random);
        }
        return MessageDigest.isEqual(md5.digest(), jdk(message));
    }

    /** Adds the next piece from a heap or direct buffer, then overwrites the buffer. */
    private static int update(Md5 md5, byte[] message, int at, Random random) {
        int count = Math.min(1 + random.nextInt(90_000), message.length - at);
        int offset = random.nextInt(20);
        ByteBuffer piece =
                random.nextInt(3) == 0
                        ? ByteBuffer.allocateDirect(offset + count)
                        : ByteBuffer.allocate(offset + count);
        piece.position(offset).put(message, at, count).position(offset);
        md5.update(piece);
        assertThat(piece.hasRemaining()).isFalse();
        for (int i = 0; i < piece.limit(); i += 61) {
            piece.put(i, (byte) 0xff);
        }
        return count;
    }

    private static byte[] message(Random random, int length) {
        byte[] message = new byte[length];
        random.nextBytes(message);
        return message;
    }

    private static byte[] jdk(byte[] message) {
        try {
            return MessageDigest.getInstance("MD5").digest(message);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private final class InterleavedMessage {
        final byte[] message;
        final Md5 md5 = group.open();
        int at;

        InterleavedMessage(byte[] message) {
            this.message = message;
        }

        void step() {
            at += update(md5, message, at, random);
        }
    }
}
