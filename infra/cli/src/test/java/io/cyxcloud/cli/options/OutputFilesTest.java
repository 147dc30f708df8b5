package io.cyxcloud.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFilesTest {
    @Test
    void aFailedWriteLeavesNoFileAndKeepsAnExistingOne(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("out");
        OutputFiles.Content<Integer> failing =
                channel -> {
                    channel.write(ByteBuffer.allocate(1));
                    throw new IOException("full");
                };
        assertThatThrownBy(() -> OutputFiles.writeNew(file, failing)).hasMessage("full");
        assertThat(file).doesNotExist();

        var _ = OutputFiles.writeNew(file, channel -> channel.write(ByteBuffer.allocate(3)));
        assertThatThrownBy(() -> OutputFiles.writeNew(file, failing))
                .hasMessageContaining("already exists");
        assertThat(file).hasSize(3);
    }

    @Test
    @Tag("faults") // Only root can give a file away.
    void aLinkThatAppearsAfterTheStartIsNotFollowed(@TempDir Path parent, @TempDir Path other)
            throws IOException {
        Path link = Files.createSymbolicLink(parent.resolve("link"), other);
        Files.setAttribute(link, "unix:uid", 65_534, LinkOption.NOFOLLOW_LINKS);
        Path file = link.resolve("new/report");
        for (ThrowingCallable write :
                List.<ThrowingCallable>of(
                        () -> OutputFiles.prepare(file),
                        () -> OutputFiles.create(file).close(),
                        () -> OutputFiles.replace(file, "text"))) {
            assertThatThrownBy(write).hasMessageContaining("another user controls the link");
        }
        assertThat(other).isEmptyDirectory();
    }
}
