package io.cyxcloud.runtime.scratch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScratchTest {
    private static final List<String> NAMES = List.of("", "a", "a\0", "a\1", "a/b", "é");

    @TempDir private Path parent;

    @ParameterizedTest
    @ValueSource(longs = {0, 100_000, Long.MAX_VALUE})
    void tablesAreSortedAndSeparateWhereverTheirRowsAre(long heapBytesMax) {
        try (Scratch scratch = new Scratch(() -> parent, heapBytesMax)) {
            ScratchTable<Long> empty = scratch.table(ScratchCodec.LONG);
            ScratchTable<Long> table = scratch.table(ScratchCodec.LONG);
            scratch.table(ScratchCodec.LONG).put(-1L);
            Function<Long, Object> name = value -> NAMES.get((int) (value / 1_000));
            for (long i = 0; i < 12_000; i++) {
                long value = i * 7 % 6_000;
                table.put(value, name.apply(value), value % 1_000 - 500);
            }

            assertThat(List.copyOf(table)).isEqualTo(LongStream.range(0, 6_000).boxed().toList());
            assertThat(table.groups(name))
                    .hasSameSizeAs(NAMES)
                    .allMatch(one -> one.size() == 1_000);
            assertThat(table.under("a", 0L)).containsExactly(1_500L);
            assertThat(table.find("a", -1L)).contains(1_499L);
            assertThat(table.hasKey("b", 0L)).isFalse();
            assertThat(empty).isEmpty();
            assertThat(parent.toFile().list()).hasSize(heapBytesMax == Long.MAX_VALUE ? 0 : 1);
        }
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void aTableThatCannotBeWrittenCannotBeReadEither() throws IOException {
        try (Scratch scratch = new Scratch(() -> parent, 0)) {
            ScratchTable<byte[]> table = scratch.table(ScratchCodec.<byte[]>of(v -> v, v -> v));
            table.put(new byte[1], 0);
            DirectoryTree.delete(scratch.directory().resolve("tables"));

            assertThatThrownBy(() ->
                            IntStream.range(0, 200).forEach(i -> table.put(new byte[1 << 20], i)))
                    .hasMessageContainingAll(parent.toString(), "Set TMPDIR");
            assertThatThrownBy(table::isEmpty).isInstanceOf(ScratchException.class);
        }
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    void aDirectoryIsPrivateAndReplacesOnlyAbandonedOnes() throws IOException {
        Path killed = Files.createDirectory(parent.resolve("cyxcloud-scratch-killed"));
        Path starting = Files.createDirectory(parent.resolve("cyxcloud-scratch-starting"));
        Files.write(killed.resolve("lock"), new byte[1]);
        Files.createFile(starting.resolve("lock"));
        try (Scratch one = new Scratch(() -> parent, 0);
                Scratch other = new Scratch(() -> parent, 0)) {
            assertThat(List.of(one.directory(), other.directory(), starting))
                    .allMatch(Files::exists);
            assertThat(killed).doesNotExist();
            assertThat(Files.getPosixFilePermissions(one.directory()))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }
}
