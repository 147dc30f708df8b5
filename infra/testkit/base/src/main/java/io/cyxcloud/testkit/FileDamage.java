package io.cyxcloud.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The ways in which a disk damages a file. An empty file can only go missing. */
public enum FileDamage {
    FLIPPED,
    /** Zeroes one block. */
    ZEROED,
    TRUNCATED,
    MISSING,
    /** Zeroes the whole file. */
    BLANK;

    private static final int BLOCK_BYTES = 4_096;

    /** Returns the regular files below a directory, sorted. The directory may be in use. */
    public static List<Path> filesIn(Path directory) {
        return Stream.ofNullable(directory.toFile().listFiles())
                .flatMap(Stream::of)
                .map(File::toPath)
                .flatMap(entry ->
                        Files.isRegularFile(entry) ? Stream.of(entry) : filesIn(entry).stream())
                .sorted()
                .toList();
    }

    /** Damages this share of the files below a directory, and syncs them. They may be in use. */
    public void applyToTree(Path directory, double share, Random random) throws IOException {
        for (Path file : filesIn(directory)) {
            if (random.nextDouble() < share) {
                try (FileChannel damaged = FileChannel.open(file)) {
                    apply(file, random);
                    damaged.force(true);
                } catch (NoSuchFileException _) {
                    // Its owner has just removed it.
                }
            }
        }
    }

    /** Damages a file in place, at a random position. */
    public void apply(Path file, Random random) throws IOException {
        apply(file, random.nextDouble());
    }

    /** Damages a file in place, at a position from 0 (its start) to 1 (its end, exclusive). */
    public void apply(Path path, double position) throws IOException {
        try (FileChannel file =
                FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = file.size();
            long bit = (long) (position * size * Byte.SIZE);
            long at = bit / Byte.SIZE;
            switch (this) {
                case FLIPPED -> {
                    ByteBuffer one = ByteBuffer.allocate(1);
                    if (file.read(one, at) == 1) {
                        file.write(
                                one.put(0, (byte) (one.get(0) ^ (1 << (bit % Byte.SIZE)))).flip(),
                                at);
                    }
                }
                case ZEROED -> {
                    long start = at - at % BLOCK_BYTES;
                    file.write(
                            ByteBuffer.allocate((int) Math.min(BLOCK_BYTES, size - start)), start);
                }
                case TRUNCATED -> file.truncate(at);
                case MISSING -> Files.delete(path);
                case BLANK ->
                        file.truncate(0)
                                .write(
                                        ByteBuffer.allocate(Long.signum(size)),
                                        Math.max(0, size - 1));
            }
        }
    }
}
