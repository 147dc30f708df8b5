package io.cyxcloud.events.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class StreamRangeTest {
    private static final int STREAM_BYTES = 6;

    @Test
    void runsHaveExactlyTheRequestedBytes() {
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("StreamRangeTest seed: " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < 2_000; round++) {
            List<StreamManifest> body = new ArrayList<>();
            List<Long> content = new ArrayList<>();
            for (int i = random.nextInt(6); i >= 0; i--) {
                int from = random.nextInt(STREAM_BYTES);
                StreamManifest one =
                        random.nextBoolean()
                                ? stream(random.nextInt(3))
                                : slice(
                                        random.nextInt(3),
                                        from,
                                        random.nextInt(STREAM_BYTES - from + 1));
                body.add(one);
                content.addAll(
                        bytes(one)
                                .subList(
                                        (int) one.contentOffsetBytes(),
                                        (int) (one.contentOffsetBytes() + one.contentBytes())));
            }
            int from = random.nextInt(content.size() + 1);
            int to = random.nextInt(from, content.size() + 1);

            assertThat(
                            StreamRange.runs(body, from, to - from).stream()
                                    .flatMap(run ->
                                            run.streams().stream()
                                                    .flatMap(one -> bytes(one).stream())
                                                    .skip(run.offsetBytes())
                                                    .limit(run.lengthBytes()))
                                    .toList())
                    .isEqualTo(content.subList(from, to));
        }
    }

    @Test
    void slicesThatRebuildTheirSourceAreOneRun() {
        List<StreamManifest> body =
                List.of(slice(1, 0, 4), slice(1, 4, 2), slice(2, 0, 2), slice(2, 2, 4));

        assertThat(StreamRange.runs(body, 1, 10))
                .singleElement()
                .satisfies(run -> assertThat(run.streams()).hasSize(2));
    }

    private static StreamManifest stream(long number) {
        var key = new WrappedKey("k", Bytes.EMPTY, Bytes.copyOf(new byte[8]));
        return StreamManifest.uniform(
                new StreamId(new UUID(0, number)), STREAM_BYTES, 1, STREAM_BYTES, key);
    }

    private static StreamManifest slice(long number, int offset, int length) {
        return stream(number).withSlice(new StreamSlice(1, 0, offset, length, false));
    }

    /** Numbers the bytes of all streams. */
    private static List<Long> bytes(StreamManifest stream) {
        long first = stream.stream().value().getLeastSignificantBits() * STREAM_BYTES;
        return LongStream.range(first, first + STREAM_BYTES).boxed().toList();
    }
}
