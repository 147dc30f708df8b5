package io.cyxcloud.shardstore.hash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.testkit.Seeds;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bouncycastle.crypto.digests.Blake3Digest;
import org.junit.jupiter.api.Test;

/**
 * Compares both kernels with BouncyCastle for any length, number of inputs, split, alignment and
 * memory type.
 */
class MultiBlake3Test {
    private static final int[] LENGTHS = {
        0, 1, 2, 3, 63, 64, 65, 1023, 1024, 1025, 2048, 3072, 4097, 16_384, 16_385, 17_408, 65_535,
        65_536, 65_537, 66_561, 131_072, 263_169
    };
    private final long seed = Seeds.next();
    private final Random random = new Random(seed);

    @Test
    void digestsMatchTheReference() {
        for (int length : LENGTHS) {
            compare(length, 1 + random.nextInt(20));
        }
        for (int round = 0; round < 30; round++) {
            compare(random.nextInt(1 << random.nextInt(17)), 1 + random.nextInt(70));
        }
    }

    @Test
    void piecesMayHaveMoreChunksThanTheScratchMemoryHolds() {
        compare(LaneHasher.NODES_MAX * 1024 + 1 + random.nextInt(100_000), 1);
        compare(300_000 + random.nextInt(100_000), 14);
        compare(9_000 + random.nextInt(2_000), MultiBlake3.INPUTS_MAX);
    }

    @Test
    void invalidPiecesAreRejectedAndChangeNothing() {
        MultiBlake3 hashes = new MultiBlake3(2);
        MemorySegment[] uneven = {segment(5), segment(6)};
        assertThatThrownBy(() -> hashes.update(uneven))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> hashes.update(new MemorySegment[] {segment(5)}))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(hashes.digests()).hasSize(2).containsOnly(reference(segment(0)));
        assertThatThrownBy(() -> Blake3.hashAll(List.of(uneven)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new MultiBlake3(0)).isInstanceOf(IllegalArgumentException.class);
        assertThat(Blake3.hashAll(List.of())).isEmpty();
    }

    @Test
    void closedMemoryIsRejectedAndDoesNotAffectLaterHashes() {
        MemorySegment closed;
        try (Arena arena = Arena.ofConfined()) {
            closed = arena.allocate(3000);
        }
        MemorySegment open = segment(3000);
        assertThatThrownBy(() -> Blake3.hashAll(List.of(open, closed)))
                .isInstanceOf(IllegalStateException.class);
        assertThat(Blake3.hash(open)).isEqualTo(reference(open));
    }

    private void compare(int length, int count) {
        List<MemorySegment> inputs = Stream.generate(() -> segment(length)).limit(count).toList();
        List<Bytes> expected = inputs.stream().map(MultiBlake3Test::reference).toList();
        String context = "seed %d, %d inputs of %d bytes".formatted(seed, count, length);
        assertThat(Blake3.hashAll(inputs)).as(context).isEqualTo(expected);
        Supplier<Compression> mixed =
                () -> random.nextBoolean() ? new VectorKernel() : new ScalarKernel();
        for (Supplier<Compression> kernels :
                List.<Supplier<Compression>>of(VectorKernel::new, ScalarKernel::new, mixed)) {
            MultiBlake3 hashes = new MultiBlake3(count, kernels);
            int done = 0;
            while (done < length) {
                int size = Math.min(length - done, pieceBytes());
                MemorySegment[] pieces = new MemorySegment[count];
                for (int input = 0; input < count; input++) {
                    pieces[input] = inputs.get(input).asSlice(done, size);
                }
                hashes.update(pieces);
                done += size;
                if (random.nextInt(4) == 0) {
                    assertThat(hashes.digests()).hasSize(count);
                }
            }
            assertThat(hashes.digests()).as(context).isEqualTo(expected);
        }
    }

    private int pieceBytes() {
        int bytes = random.nextInt(1 << random.nextInt(20));
        return random.nextBoolean() ? bytes : bytes & -1024;
    }

    private static Bytes reference(MemorySegment input) {
        byte[] content = input.toArray(ValueLayout.JAVA_BYTE);
        Blake3Digest reference = new Blake3Digest();
        reference.update(content, 0, content.length);
        byte[] digest = new byte[Blake3.DIGEST_BYTES];
        reference.doFinal(digest, 0);
        return Bytes.copyOf(digest);
    }

    /** Returns a random heap or off-heap segment with random alignment. */
    private MemorySegment segment(int length) {
        byte[] content = new byte[length + random.nextInt(65)];
        random.nextBytes(content);
        MemorySegment heap = MemorySegment.ofArray(content);
        MemorySegment backing =
                random.nextBoolean()
                        ? heap
                        : Arena.ofAuto().allocate(content.length + 1, 1).copyFrom(heap);
        return backing.asSlice(content.length - length, length);
    }
}
