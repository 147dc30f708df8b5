package io.cyxcloud.ingest.erasure.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.ingest.erasure.Coders;
import io.cyxcloud.testkit.Seeds;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that every coder matches the scalar coder for any length, offset, alignment, matrix
 * shape and memory type.
 */
class CoderTest {
    private static final int[] LENGTHS = {
        0, 1, 15, 16, 31, 63, 64, 65, 127, 128, 129, 191, 255, 256, 257, 1023, 4096, 65_535, 65_537
    };
    private final long seed = Seeds.next();
    private final Random random = new Random(seed);

    @Test
    void everyCoderMatchesScalarCoder() {
        for (Coder coder : Coders.available()) {
            compare(coder);
        }
    }

    private void compare(Coder coder) {
        for (int length : LENGTHS) {
            compare(coder, 1 + random.nextInt(12), 1 + random.nextInt(7), length);
        }
        compare(coder, 100, 30, 3000);
        compare(coder, 10, 4, 1 + random.nextInt(2 << 20));
        compare(coder, 3, 3, 1 + random.nextInt(200_000));
    }

    private void compare(Coder coder, int columns, int rows, int length) {
        byte[] elements = new byte[rows * columns];
        random.nextBytes(elements);
        Coefficients coefficients = new Coefficients(rows, columns, elements);
        try (Arena arena = Arena.ofConfined()) {
            int kind = random.nextInt(3);
            int offset = random.nextInt(70);
            int size = length + offset + random.nextInt(70);
            MemorySegment[] inputs = segments(arena, columns, size, kind);
            MemorySegment[] expected = segments(arena, rows, size, kind);
            MemorySegment[] actual =
                    IntStream.range(0, rows)
                            .mapToObj(row -> segment(arena, size, kind).copyFrom(expected[row]))
                            .toArray(MemorySegment[]::new);
            new ScalarMultiplication(coefficients).run(inputs, expected, offset, length);
            coder.prepare(coefficients).run(inputs, actual, offset, length);
            for (int row = 0; row < rows; row++) {
                assertThat(actual[row].mismatch(expected[row]))
                        .as(
                                "seed %d, %s: %d x %d, length %d, offset %d, kind %d",
                                seed, coder.name(), rows, columns, length, offset, kind)
                        .isEqualTo(-1);
            }
        }
    }

    private MemorySegment[] segments(Arena arena, int count, int size, int kind) {
        return IntStream.range(0, count)
                .mapToObj(_ -> {
                    byte[] content = new byte[size];
                    random.nextBytes(content);
                    return segment(arena, size, kind).copyFrom(MemorySegment.ofArray(content));
                })
                .toArray(MemorySegment[]::new);
    }

    /** Allocates a randomly aligned segment. Kind 0 is native, 1 is heap and 2 is either. */
    private MemorySegment segment(Arena arena, int size, int kind) {
        boolean heap = kind == 1 || (kind == 2 && random.nextBoolean());
        int shift = random.nextInt(64);
        MemorySegment backing =
                heap
                        ? MemorySegment.ofArray(new byte[size + shift])
                        : arena.allocate(size + shift, ValueLayout.JAVA_LONG.byteAlignment());
        return backing.asSlice(shift, size);
    }
}
