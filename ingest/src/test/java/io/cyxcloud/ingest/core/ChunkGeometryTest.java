package io.cyxcloud.ingest.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.ChunkSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ChunkGeometryTest {
    private static final int S = ChunkPlan.SEGMENT_BYTES;
    private static final int[] SIZES = {
        1,
        2,
        9,
        10,
        11,
        159,
        S - 1,
        S,
        S + 1,
        2 * S - 1,
        2 * S,
        2 * S + 1,
        5 * S + 77,
        16 * S,
        20 * S,
        100 * S + 1
    };
    private static final int[] DATA_SHARDS = {1, 2, 3, 4, 8, 10, 255};

    /** Computes the encrypted range naively, segment by segment. */
    private static int[] encryptedRange(int plainBytes, int from, int to) {
        int encrypted = 0;
        int first = -1;
        int end = -1;
        for (int start = 0; start < plainBytes; start += S) {
            int stop = Math.min(start + S, plainBytes);
            int encryptedStop = encrypted + (stop - start) + ChunkGeometry.TAG_BYTES;
            boolean touched = from < stop && to > start;
            if (touched && first < 0) {
                first = encrypted;
            }
            if (touched) {
                end = encryptedStop;
            }
            encrypted = encryptedStop;
        }
        return new int[] {first, end, encrypted};
    }

    @Test
    void mapsBoundaryRangesToEncryptedSegments() {
        for (int size : SIZES) {
            TreeSet<Integer> cuts = new TreeSet<>(List.of(0, size));
            for (int cut :
                    new int[] {1, 8, S - 1, S, S + 1, 2 * S, 3 * S - 1, size / 2, size - 1}) {
                if (cut > 0 && cut < size) {
                    cuts.add(cut);
                }
            }
            ChunkGeometry geometry = new ChunkGeometry(size);
            for (int from : cuts) {
                for (int to : cuts.tailSet(from, false)) {
                    assertThat(encryptedRange(size, from, to))
                            .containsExactly(
                                    ChunkGeometry.encryptedFrom(from),
                                    geometry.encryptedTo(to),
                                    geometry.encryptedBytes());
                }
            }
        }
    }

    @Test
    void fetchesAreFewBoundedAndLineUp() {
        ChunkGeometry geometry = new ChunkGeometry(32 << 20);
        for (int k : DATA_SHARDS) {
            var layout = StripeLayout.ofStream(k, Math.ceilDiv(geometry.encryptedBytes(), k));
            int count = 0;
            for (int from = 0; from < geometry.plainBytes(); count++) {
                int to = geometry.fetchEnd(layout, from, geometry.plainBytes(), false);
                List<ShardRange> ranges =
                        layout.ranges(ChunkGeometry.encryptedFrom(from), geometry.encryptedTo(to));
                int lengthMax = Math.max(10 * S, layout.cellBytes()) + S + 16;
                assertThat(ranges).allMatch(range -> range.length() <= lengthMax);
                if (k > 1 && k < 16 && to < geometry.plainBytes()) {
                    assertThat(ranges.subList(0, k - 1))
                            .allMatch(range ->
                                    range.equals(ranges.getFirst().ofShard(range.index())));
                }
                from = to;
            }
            assertThat(count).as("k = %d", k).isLessThanOrEqualTo(k == 10 ? 6 : 32);
        }
    }

    @Test
    void slicesCoverEveryRangeExactlyOnce() {
        List<ChunkPlan> streams =
                List.of(
                        uniformPlan(0, 4 * S),
                        uniformPlan(5, 4 * S),
                        uniformPlan(9 * S + 3, 4 * S),
                        uniformPlan(0, 4 * S),
                        uniformPlan(8 * S, 4 * S),
                        uniformPlan(1, 4 * S));
        long total = streams.stream().mapToLong(ChunkPlan::lengthBytes).sum();
        long[] cuts = {0, 1, 4, 5, 6, 4 * S + 5, 8L * S, 9 * S + 8, total - 1, total};
        for (long from : cuts) {
            for (long to : cuts) {
                for (int max : new int[] {0, S, 2 * S + 1, Integer.MAX_VALUE}) {
                    long at = from;
                    for (long[] absolute : absolute(streams, from, Math.max(from, to), max)) {
                        assertThat(absolute[0]).isEqualTo(at);
                        at = absolute[1];
                    }
                    assertThat(at).isEqualTo(Math.max(from, to));
                }
            }
        }
        assertThatThrownBy(() -> new SliceCursor(streams, total, 1))
                .isInstanceOf(IndexOutOfBoundsException.class);
    }

    private static List<long[]> absolute(
            List<ChunkPlan> streams, long from, long to, int sliceBytesMax) {
        List<long[]> slices = new ArrayList<>();
        SliceCursor cursor = new SliceCursor(streams, from, to - from);
        for (var slice = cursor.next(sliceBytesMax);
                slice != null;
                slice = cursor.next(sliceBytesMax)) {
            assertThat(slice.to() - slice.from()).isLessThanOrEqualTo(Math.max(S, sliceBytesMax));
            long before =
                    streams.subList(0, slice.streamIndex()).stream()
                            .mapToLong(ChunkPlan::lengthBytes)
                            .sum();
            ChunkPlan plan = streams.get(slice.streamIndex());
            assertThat(slice.to()).isLessThanOrEqualTo(plan.chunkLengthBytes(slice.chunkIndex()));
            long start = before + plan.sizes().startBytes(slice.chunkIndex());
            slices.add(new long[] {start + slice.from(), start + slice.to()});
        }
        return slices;
    }

    @Test
    void plansCountChunksAndSegments() {
        ChunkPlan plan = uniformPlan(9 * S + 3, 4 * S);
        assertThat(plan.chunkCount()).isEqualTo(3);
        assertThat(plan.chunkLengthBytes(2)).isEqualTo(S + 3);
        assertThat(plan.firstSegment(2)).isEqualTo(8);
        assertThat(plan.segmentCount()).isEqualTo(10);
        assertThat(uniformPlan(0, 4 * S).chunkCount()).isZero();
        assertThat(uniformPlan(7, 4 * S).sizes().firstBytes()).isEqualTo(7);
        assertThatThrownBy(() -> new ChunkPlan(ChunkSizes.uniform(S + 1), 2 * S))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /**
     * Returns a plan with equally sized chunks. A stream shorter than one chunk becomes a single
     * smaller chunk.
     */
    private static ChunkPlan uniformPlan(long lengthBytes, int chunkSizeBytes) {
        return new ChunkPlan(
                ChunkSizes.uniform((int) Math.min(lengthBytes, chunkSizeBytes)), lengthBytes);
    }
}
