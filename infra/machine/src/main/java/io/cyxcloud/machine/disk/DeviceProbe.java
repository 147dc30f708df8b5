package io.cyxcloud.machine.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Reads a disk's label past the page cache, which would hide a dead device. It keeps the file open,
 * so a process that is out of descriptors does not mistake that for a failure. One read at a time.
 */
final class DeviceProbe implements AutoCloseable {
    private static final int BLOCK_BYTES = 4_096;

    private final ByteBuffer block =
            ByteBuffer.allocateDirect(2 * BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
    private final FileChannel channel;
    private final ByteBuffer expected;

    /** On a file system without direct I/O, the probe reads through the page cache. */
    DeviceProbe(Path directory) throws IOException {
        Path label = directory.resolve(DiskLabel.FILE_NAME);
        expected = ByteBuffer.wrap(Files.readAllBytes(label));
        FileChannel opened = null;
        try {
            // Loaded by name, because the compiler's warning about it cannot be suppressed.
            OpenOption direct =
                    (OpenOption)
                            Class.forName("com.sun.nio.file.ExtendedOpenOption")
                                    .getField("DIRECT")
                                    .get(null);
            opened = FileChannel.open(label, StandardOpenOption.READ, direct);
            var _ = opened.read(block.clear().limit(BLOCK_BYTES), 0);
        } catch (IOException | ReflectiveOperationException | UnsupportedOperationException e) {
            close(opened);
            opened = FileChannel.open(label, StandardOpenOption.READ);
        }
        channel = opened;
    }

    /** Returns whether the label can be read, and has not changed. */
    boolean isIntact() {
        try {
            return channel.read(block.clear().limit(BLOCK_BYTES), 0) > 0
                    && block.flip().equals(expected);
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        close(channel);
    }

    private static void close(@Nullable FileChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException _) {
            // The descriptor is released even if the device has failed.
        }
    }
}
