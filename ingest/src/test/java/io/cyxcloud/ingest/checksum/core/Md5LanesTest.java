package io.cyxcloud.ingest.checksum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.Seeds;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Verifies that scalar and vectorized hashing match the JDK's digests. */
class Md5LanesTest {
    private static final int STEP = Md5State.BLOCK_SIZE_BYTES;
    private final long seed = Seeds.next();
    private final Random random = new Random(seed);

    @Test
    void padsMessagesOfAnyLength() {
        for (int length = 0; length < 4 * STEP; length++) {
            Message message = new Message(length);
            assertThat(message.state.digest(message.bytes, message.from, length))
                    .as("%d bytes, seed %d", length, seed)
                    .isEqualTo(message.expected());
        }
    }

    @Test
    void lanesMatchJdkDigests() {
        for (int round = 0; round < 60; round++) {
            int count = 1 + random.nextInt(Md5Lanes.MESSAGES_MAX);
            List<Message> messages = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                messages.add(new Message(random.nextInt(round == 0 ? 2 << 20 : 6000)));
            }
            for (int passes = random.nextInt(4); passes >= 0; passes--) {
                boolean last = passes == 0;
                Md5Lanes.update(messages.stream().map(message -> message.run(last)).toList());
            }
            for (Message message : messages) {
                assertThat(message.digest()).as("seed %d", seed).isEqualTo(message.expected());
            }
        }
    }

    /** Random bytes at a random array offset, with the number of bytes hashed so far. */
    private final class Message {
        final Md5State state = new Md5State();
        final int length;
        final int from = random.nextInt(70);
        final byte[] bytes;
        int hashedBytes;

        Message(int length) {
            this.length = length;
            this.bytes = new byte[from + length];
            random.nextBytes(bytes);
        }

        Md5Lanes.Run run(boolean all) {
            int remainingBlocks = (length - hashedBytes) / STEP;
            int blocks = all ? remainingBlocks : random.nextInt(remainingBlocks + 1);
            Md5Lanes.Run run = new Md5Lanes.Run(state, bytes, from + hashedBytes, blocks);
            hashedBytes += blocks * STEP;
            return run;
        }

        byte[] digest() {
            return state.digest(bytes, from + hashedBytes, length - hashedBytes);
        }

        byte[] expected() {
            try {
                MessageDigest jdk = MessageDigest.getInstance("MD5");
                jdk.update(bytes, from, length);
                return jdk.digest();
            } catch (NoSuchAlgorithmException e) {
                throw new AssertionError(e);
            }
        }
    }
}
