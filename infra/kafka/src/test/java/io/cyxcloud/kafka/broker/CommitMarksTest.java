package io.cyxcloud.kafka.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CommitMarksTest {
    private static final String LONGEST =
            CommitMarks.key("q1Sh3r9xTzK7bM2vLw8YdA", Integer.MAX_VALUE);

    @ParameterizedTest
    @EnumSource
    void damageIsNoticedAndInventsNoMark(FileDamage damage, @TempDir Path directory)
            throws IOException {
        Map<String, Long> expected = Map.of("a 0", 7L, "a 1", 3L, LONGEST, Long.MAX_VALUE);
        CommitMarks.replace(directory, Map.of("a 0", 7L, "a 1", 1_000L));
        try (var writer = new CommitMarks.Writer(directory)) {
            writer.raise(LONGEST, Long.MAX_VALUE);
            writer.raise("a 0", 6);
            writer.clear("a 1");
            writer.raise("a 1", 3);
        }
        assertThat(CommitMarks.read(directory)).isEqualTo(new CommitMarks(expected, true));

        damage.apply(directory.resolve(CommitMarks.FILE_NAME), new Random(Seeds.next()));

        CommitMarks damaged = CommitMarks.read(directory);
        assertThat(damaged.isIntact()).isFalse();
        assertThat(damaged.offsets().entrySet()).isSubsetOf(expected.entrySet());
    }
}
