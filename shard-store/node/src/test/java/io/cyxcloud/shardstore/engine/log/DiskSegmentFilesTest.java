package io.cyxcloud.shardstore.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSegmentFilesTest {
    @TempDir private Path directory;

    @Test
    void openFilesDoNotGrowWithTheSegments() throws IOException {
        try (var files = new DiskSegmentFiles(directory, false)) {
            for (long segment = 0; segment < 2_100; segment++) {
                write(segment);
                assertThat(read(files, segment)).isEqualTo(segment);
            }
            assertThat(read(files, 0)).isZero();
            assertThat(openFileCount()).isEqualTo(ReadChannels.IDLE_COUNT_MAX);

            files.delete(0);
            assertThat(openFileCount()).isEqualTo(ReadChannels.IDLE_COUNT_MAX - 1);
            assertThatThrownBy(() -> read(files, 0)).isInstanceOf(NoSuchFileException.class);
        }
        assertThat(openFileCount()).isZero();
    }

    @Test
    void anInterruptFailsOnlyItsOwnRead() throws IOException {
        write(7);
        try (var files = new DiskSegmentFiles(directory, false)) {
            assertThatThrownBy(
                            () -> {
                                Thread.currentThread().interrupt();
                                read(files, 7);
                            })
                    .isInstanceOf(ClosedByInterruptException.class);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(read(files, 7)).isEqualTo(7);
        }
    }

    @Test
    void aChannelIsReusedAndStaysOpenWhileItIsBorrowed() throws IOException {
        Path file = write(0);
        try (var channels = new ReadChannels((_, _) -> FileChannel.open(file))) {
            ReadChannels.Loan first = channels.borrow(0, false);
            channels.release(first);
            ReadChannels.Loan second = channels.borrow(0, false);
            assertThat(second.channel()).isSameAs(first.channel());

            channels.discard(_ -> true);
            assertThat(second.channel().isOpen()).isTrue();
            channels.release(second);
            assertThat(second.channel().isOpen()).isFalse();
        }
    }

    private Path write(long segment) throws IOException {
        return Files.write(
                directory.resolve("segment-%010d.seg".formatted(segment)),
                ByteBuffer.allocate(Long.BYTES).putLong(segment).array());
    }

    private static long read(SegmentFiles files, long segment) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES);
        files.read(new LogPoint(segment, 0), 0, bytes);
        return bytes.getLong(0);
    }

    private int openFileCount() throws IOException {
        Path real = directory.toRealPath();
        int count = 0;
        for (File descriptor : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
            try {
                count += Files.readSymbolicLink(descriptor.toPath()).startsWith(real) ? 1 : 0;
            } catch (NoSuchFileException _) {
                // It was closed after the listing.
            }
        }
        return count;
    }
}
