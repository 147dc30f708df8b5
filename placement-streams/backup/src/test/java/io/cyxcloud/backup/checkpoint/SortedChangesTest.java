package io.cyxcloud.backup.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.backup.format.RowCursor;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedChangesTest {
    private static final HexFormat HEX = HexFormat.of();

    /** The small limit gives hundreds of runs, so that runs are merged too. */
    @Test
    void yieldsTheLastChangeOfEachKeyInUnsignedOrder(@TempDir Path directory) throws IOException {
        Random random = new Random(Seeds.next());
        Map<String, String> model = new TreeMap<>();
        List<Map.Entry<String, String>> read = new ArrayList<>();
        try (SortedChanges sorted = new SortedChanges(directory, 2_000)) {
            for (int count = 0; count < 5_000; count++) {
                byte[] key = bytes(random, 3);
                byte[] value = random.nextInt(4) == 0 ? null : bytes(random, 20);
                sorted.put(key, value);
                model.put(HEX.formatHex(key), text(value));
                if (sorted.isFull()) {
                    sorted.spill();
                }
            }
            assertThat(directory).as("a crash leaves no rows").isEmptyDirectory();
            RowCursor cursor = sorted.sorted();
            for (var change = cursor.next(); change != null; change = cursor.next()) {
                read.add(Map.entry(HEX.formatHex(change.key()), text(change.value())));
            }
        }
        assertThat(read).isEqualTo(List.copyOf(model.entrySet()));
    }

    private static byte[] bytes(Random random, int lengthBound) {
        byte[] bytes = new byte[random.nextInt(lengthBound)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String text(byte @Nullable [] value) {
        return value == null ? "deleted" : HEX.formatHex(value);
    }
}
