package io.cyxcloud.cli.drill;

import io.cyxcloud.tools.transfer.S3Bucket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;

/**
 * Test objects with deterministic contents, which can be verified without keeping their bytes. Not
 * thread-safe.
 */
final class DrillObjects {
    /** Sizes that cover inline, single-chunk and multi-chunk objects. */
    private static final int[] SIZES = {1_000, 100_000, 20_000, 1_000_000, 5_000_000};

    private record Written(int sizeBytes, long seed) {}

    private final SequencedMap<String, Written> written = new LinkedHashMap<>();

    /** Writes {@code count} objects and overwrites every seventh. */
    void write(S3Bucket bucket, String prefix, int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            String key = prefix + "/object " + i;
            for (int round = 0; round < (i % 7 == 3 ? 2 : 1); round++) {
                Written one = new Written(SIZES[i % SIZES.length] + i + round, 31L * i + round);
                bucket.put(key, content(one));
                written.put(key, one);
            }
        }
    }

    /** Returns the key that was written first. */
    String first() {
        return written.firstEntry().getKey();
    }

    int count() {
        return written.size();
    }

    long bytes() {
        return written.values().stream().mapToLong(Written::sizeBytes).sum();
    }

    /** A source from which objects are read back. */
    interface ObjectSource {
        Optional<byte[]> get(String key) throws IOException, InterruptedException;
    }

    /** Returns the keys of the objects that are missing or have different bytes. */
    List<String> mismatches(ObjectSource copy) throws IOException, InterruptedException {
        List<String> mismatches = new ArrayList<>();
        for (Map.Entry<String, Written> one : written.entrySet()) {
            boolean matches =
                    copy.get(one.getKey())
                            .filter(read -> Arrays.equals(read, content(one.getValue())))
                            .isPresent();
            if (!matches) {
                mismatches.add(one.getKey());
            }
        }
        return mismatches;
    }

    private static byte[] content(Written one) {
        byte[] content = new byte[one.sizeBytes()];
        new Random(one.seed()).nextBytes(content);
        return content;
    }
}
