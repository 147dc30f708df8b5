package io.cyxcloud.ingest.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.value.ChunkSizes;
import io.cyxcloud.shardstore.protocol.ShardLimits;
import io.cyxcloud.testkit.Seeds;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChunkSizingTest {
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"0, 0", "100, 100", "16384, 16384", "32769, 32768", "5242880, 32768"})
    void computesChunkSizeForKnownLength(long lengthKib, long chunkKib) {
        assertThat(ChunkSizing.Adaptive.DEFAULT.sizes(lengthKib * KIB))
                .isEqualTo(ChunkSizes.uniform((int) (chunkKib * KIB)));
    }

    @Test
    void unknownLengthStartsAt4MibAndDoublesEvery64Chunks() {
        ChunkSizes sizes = ChunkSizing.Adaptive.DEFAULT.sizes(-1);
        assertThat(sizes).isEqualTo(new ChunkSizes(4 << 20, 32 << 20));
        assertThat(sizes.sizeBytes(0)).isEqualTo(4 << 20);
        assertThat(sizes.sizeBytes(63)).isEqualTo(4 << 20);
        assertThat(sizes.sizeBytes(64)).isEqualTo(8 << 20);
        assertThat(sizes.sizeBytes(3 * 64)).isEqualTo(32 << 20);
        assertThat(sizes.sizeBytes(4 * 64)).isEqualTo(32 << 20);
        assertThat(sizes.startBytes(64)).isEqualTo(256 * MIB);
        assertThat(sizes.startBytes(65)).isEqualTo(264 * MIB);
        assertThat(sizes.indexOf(256 * MIB - 1)).isEqualTo(63);
        assertThat(sizes.indexOf(256 * MIB)).isEqualTo(64);
        // For 5 TiB, the first 192 chunks hold 1.75 GiB and the rest hold 32 MiB each.
        assertThat(sizes.count(5L << 40)).isEqualTo(192 + ((5L << 40) - 1792 * MIB) / (32 * MIB));
    }

    @Test
    void onlyASlowClientGetsSmallerChunks() {
        ChunkSizing sizing = ChunkSizing.Adaptive.DEFAULT;
        ChunkSizes planned = sizing.sizes(9_000_001);
        assertThat(sizing.forClientSpeed(planned, 0)).isEqualTo(planned);
        assertThat(sizing.forClientSpeed(planned, 3_333)).isEqualTo(planned);
        assertThat(sizing.forClientSpeed(planned, 3_334)).isEqualTo(ChunkSizes.uniform(8 << 20));
        // 110 KiB/s
        assertThat(sizing.forClientSpeed(planned, 9_309)).isEqualTo(ChunkSizes.uniform(2 << 20));
        assertThat(sizing.forClientSpeed(planned, 99_000)).isEqualTo(ChunkSizes.uniform(1 << 20));
        assertThat(sizing.forClientSpeed(sizing.sizes(-1), 1_000))
                .isEqualTo(new ChunkSizes(4 << 20, 16 << 20));
        assertThat(new ChunkSizing.Fixed(4 << 20).forClientSpeed(planned, 10_000))
                .isEqualTo(planned);
    }

    @Test
    void startsAndIndexesAgreeWithTheSumOfSizes() {
        long seed = Seeds.next();
        SplittableRandom random = new SplittableRandom(seed);
        for (int round = 0; round < 50; round++) {
            int first = (int) (KIB * random.nextInt(1, 1 << 10));
            ChunkSizes sizes = new ChunkSizes(first, first << random.nextInt(0, 5));
            long start = 0;
            for (int index = 0; index < 400; index++) {
                assertThat(sizes.startBytes(index)).as("seed %d", seed).isEqualTo(start);
                assertThat(sizes.indexOf(start)).as("seed %d", seed).isEqualTo(index);
                start += sizes.sizeBytes(index);
                assertThat(sizes.indexOf(start - 1)).as("seed %d", seed).isEqualTo(index);
                assertThat(sizes.count(start)).as("seed %d", seed).isEqualTo(index + 1);
            }
        }
    }

    @Test
    void everyChunkFitsOneShardWithAMibForTagsAndLabel() {
        assertThat(ChunkPlan.CHUNK_SIZE_BYTES_MAX + MIB)
                .isLessThanOrEqualTo(ShardLimits.SHARD_SIZE_BYTES_MAX);
        assertThatThrownBy(() -> new ChunkSizing.Fixed(33 << 20)).hasMessageContaining("33554432");
    }

    @Test
    void rejectsInvalidChunkSizes() {
        assertThatThrownBy(() -> new ChunkSizing.Fixed(100_000))
                .hasMessageContaining("multiple of 65536 from 262144 to 33554432");
        assertThatThrownBy(() -> new ChunkSizes(3, 9)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new ChunkSizes(0, 4)).isInstanceOf(IllegalArgumentException.class);
    }
}
