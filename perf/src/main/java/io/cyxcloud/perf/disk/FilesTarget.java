package io.cyxcloud.perf.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Stores each shard in its own file. */
final class FilesTarget implements StoreTarget {
    private final Path directory;
    private final ShardSource source;
    private final FileChannel names;

    FilesTarget(Path directory, ShardSource source) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.source = source;
        this.names = FileChannel.open(directory, StandardOpenOption.READ);
    }

    @Override
    public void put(long number) throws IOException {
        Path file = directory.resolve(Long.toString(number));
        Path fresh = directory.resolve(number + ".new");
        try (FileChannel channel =
                FileChannel.open(fresh, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = source.payload().nioBuffer();
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        names.force(true);
    }

    @Override
    public void get(long number, int offset, int lengthBytes) throws IOException {
        try (FileChannel channel = FileChannel.open(directory.resolve(Long.toString(number)))) {
            SequentialTarget.readFully(channel, offset, lengthBytes);
        }
    }

    @Override
    public void close() throws IOException {
        names.close();
    }
}
