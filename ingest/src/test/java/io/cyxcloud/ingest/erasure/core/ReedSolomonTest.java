package io.cyxcloud.ingest.erasure.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.events.value.ReedSolomonFamily;
import io.cyxcloud.ingest.erasure.Coders;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks every available coder against Backblaze's parity bytes, all erasure patterns of small
 * codes, and random patterns of large codes.
 */
class ReedSolomonTest {
    private final Random random = new Random(Seeds.next());

    @Test
    void parityMatchesBackblaze() throws IOException, NoSuchAlgorithmException {
        for (Coder coder : Coders.available()) {
            for (JsonNode vector : vectors()) {
                assertMatchesBackblaze(vector, coder);
            }
        }
    }

    private void assertMatchesBackblaze(JsonNode vector, Coder coder)
            throws NoSuchAlgorithmException {
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        int k = vector.get("k").asInt();
        int m = vector.get("m").asInt();
        MemorySegment[] data = data(vector.get("label").asText(), k, vector);
        MemorySegment[] parity = segments(m, (int) data[0].byteSize());
        ReedSolomon code = ReedSolomon.of(k, m, coder);
        code.encode(data, parity);
        for (int i = 0; i < m; i++) {
            byte[] bytes = bytes(parity[i]);
            boolean hashed = vector.has("paritySha256");
            String expected = vector.get(hashed ? "paritySha256" : "parity").get(i).asText();
            byte[] actual = hashed ? sha256.digest(bytes) : bytes;
            assertThat(HexFormat.of().formatHex(actual))
                    .as("%s: %s", coder.name(), vector)
                    .isEqualTo(expected);
        }
    }

    @Test
    void rebuildsEveryPatternOfSmallCodes() {
        for (Coder coder : Coders.available()) {
            everyPattern(1, 1, 100, coder);
            everyPattern(4, 2, 130, coder);
            everyPattern(3, 3, 65, coder);
            // larger than every kernel's step, with a remainder
            assertThat(everyPattern(10, 4, 331, coder)).isEqualTo(1 + 14 + 91 + 364 + 1001);
        }
    }

    @Test
    void rebuildsRandomPatternsOfLargeCodes() {
        int[][] codes = {{8, 4}, {17, 3}, {20, 9}, {32, 32}, {128, 20}, {251, 5}, {1, 255}};
        for (int[] code : codes) {
            ReedSolomon rs = code(code[0], code[1]);
            MemorySegment[] shards = encoded(rs, 1 + random.nextInt(300));
            for (int round = 0; round < 5; round++) {
                int lost = random.nextInt(code[1] + 1);
                int[] missing =
                        random.ints(0, rs.totalShards()).distinct().limit(lost).sorted().toArray();
                assertRebuilds(rs, shards, missing, missing);
            }
        }
    }

    @Test
    void reconstructsOnlyWantedShards() {
        ReedSolomon rs = code(10, 4);
        MemorySegment[] shards = encoded(rs, 1000);
        assertRebuilds(rs, shards, new int[] {0, 3, 11, 13}, new int[] {3});
        assertRebuilds(rs, shards, new int[] {0, 3, 11, 13}, new int[] {11});
        assertRebuilds(rs, shards, new int[] {0, 3, 11, 13}, new int[] {});
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> code(0, 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> code(200, 57)).isInstanceOf(IllegalArgumentException.class);
        ReedSolomon rs = code(2, 1);
        MemorySegment[] uneven = {segments(1, 5)[0], segments(1, 6)[0]};
        assertThatThrownBy(() -> rs.encode(uneven, segments(1, 5)))
                .isInstanceOf(IllegalArgumentException.class);
        @Nullable MemorySegment[] tooFew = {segments(1, 5)[0], null, null};
        assertThatThrownBy(() -> rs.reconstruct(tooFew, new int[] {1}, segments(1, 5)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private ReedSolomon code(int k, int m) {
        return ReedSolomon.of(
                k, m, Coders.available().get(random.nextInt(Coders.available().size())));
    }

    @Test
    void decodeMatricesAreCachedAndBounded() {
        assertThat(Decoder.patternsMax(10, 4)).isEqualTo(Decoder.PATTERNS_MAX);
        assertThat(Decoder.patternsMax(128, 128)).isBetween(1, 8);
        int patternsMax = Decoder.patternsMax(64, 64);
        Decoder decoder =
                new Decoder(
                        new ReedSolomonFamily(64, 64), Matrix.vandermonde(128, 64), Coder.scalar());
        for (int lost = 0; lost < patternsMax + 3; lost++) {
            for (int repeat = 0; repeat < 2; repeat++) {
                @Nullable MemorySegment[] shards = new MemorySegment[128];
                for (int index = 0; index < shards.length; index++) {
                    shards[index] = index == lost ? null : MemorySegment.ofArray(new byte[1]);
                }
                decoder.reconstruct(
                        shards,
                        new int[] {lost},
                        new MemorySegment[] {MemorySegment.ofArray(new byte[1])});
                assertThat(decoder.cachedPatternCount()).isEqualTo(Math.min(lost + 1, patternsMax));
            }
        }
    }

    private int everyPattern(int k, int m, int size, Coder coder) {
        ReedSolomon rs = ReedSolomon.of(k, m, coder);
        MemorySegment[] shards = encoded(rs, size);
        int patterns = 0;
        for (int mask = 0; mask < 1 << (k + m); mask++) {
            if (Integer.bitCount(mask) <= m) {
                int lost = mask;
                int[] missing =
                        IntStream.range(0, k + m).filter(i -> (lost >> i & 1) == 1).toArray();
                assertRebuilds(rs, shards, missing, missing);
                patterns++;
            }
        }
        return patterns;
    }

    private void assertRebuilds(
            ReedSolomon rs, MemorySegment[] shards, int[] missing, int[] requested) {
        @Nullable MemorySegment[] present = new @Nullable MemorySegment[shards.length];
        System.arraycopy(shards, 0, present, 0, shards.length);
        for (int index : missing) {
            present[index] = null;
        }
        MemorySegment[] outputs = segments(requested.length, (int) shards[0].byteSize());
        rs.reconstruct(present, requested, outputs);
        for (int i = 0; i < requested.length; i++) {
            assertThat(outputs[i].mismatch(shards[requested[i]]))
                    .as("shard %d of missing %s", requested[i], Arrays.toString(missing))
                    .isEqualTo(-1);
        }
    }

    private MemorySegment[] encoded(ReedSolomon rs, int size) {
        MemorySegment[] shards = segments(rs.totalShards(), size);
        for (int i = 0; i < rs.dataShards(); i++) {
            byte[] content = new byte[size];
            random.nextBytes(content);
            shards[i].copyFrom(MemorySegment.ofArray(content));
        }
        rs.encode(
                Arrays.copyOf(shards, rs.dataShards()),
                Arrays.copyOfRange(shards, rs.dataShards(), rs.totalShards()));
        return shards;
    }

    /** Allocates segments that are either all on-heap or all off-heap. */
    private MemorySegment[] segments(int count, int size) {
        boolean heap = random.nextBoolean();
        MemorySegment offHeap =
                heap ? MemorySegment.NULL : Arena.ofAuto().allocate((long) count * size);
        MemorySegment[] segments = new MemorySegment[count];
        Arrays.setAll(
                segments,
                i ->
                        heap
                                ? MemorySegment.ofArray(new byte[size])
                                : offHeap.asSlice((long) i * size, size));
        return segments;
    }

    private static byte[] bytes(MemorySegment segment) {
        return segment.toArray(ValueLayout.JAVA_BYTE);
    }

    /** Generates k data shards by running SHA-256 in counter mode over the label. */
    private static MemorySegment[] data(String label, int k, JsonNode vector)
            throws NoSuchAlgorithmException {
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        int size = vector.get("shardSize").asInt();
        ByteBuffer all = ByteBuffer.allocate(Math.ceilDiv(k * size, 32) * 32);
        for (int block = 0; all.hasRemaining(); block++) {
            sha256.update(label.getBytes(StandardCharsets.UTF_8));
            all.put(sha256.digest(ByteBuffer.allocate(4).putInt(block).array()));
        }
        MemorySegment[] data = new MemorySegment[k];
        Arrays.setAll(data, i -> MemorySegment.ofArray(all.array()).asSlice((long) i * size, size));
        return data;
    }

    private static JsonNode vectors() throws IOException {
        try (InputStream in =
                ReedSolomonTest.class.getResourceAsStream("/vectors/reed-solomon.json")) {
            return Json.MAPPER.readTree(Objects.requireNonNull(in));
        }
    }
}
