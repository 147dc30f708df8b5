package io.cyxcloud.e2e.server;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;

/** The ways in which a file is damaged. */
enum FileDamage {
    FLIP,
    /** Zeroes one block. */
    ZERO,
    TRUNCATE,
    DELETE;

    private static final int BLOCK_BYTES = 4_096;

    /** Damages this share of the files under a directory, which may be in use. */
    void applyToTree(Path directory, double share, Random random) throws IOException {
        File[] entries = Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]);
        for (File entry : Stream.of(entries).sorted().toList()) {
            if (entry.isDirectory()) {
                applyToTree(entry.toPath(), share, random);
            } else if (random.nextDouble() < share) {
                try {
                    apply(entry.toPath(), random.nextDouble());
                } catch (NoSuchFileException _) {
                    // The server has just removed it.
                }
            }
        }
    }

    /** Damages a file durably, at a position from 0 (its start) to 1 (its end, exclusive). */
    void apply(Path path, double position) throws IOException {
        try (FileChannel file =
                FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = file.size();
            long at = (long) (position * size);
            switch (this) {
                case FLIP -> {
                    ByteBuffer one = ByteBuffer.allocate(1);
                    if (file.read(one, at) == 1) {
                        file.write(one.put(0, (byte) (one.get(0) ^ (1 << (at % 8)))).flip(), at);
                    }
                }
                case ZERO -> {
                    long start = at - at % BLOCK_BYTES;
                    file.write(
                            ByteBuffer.allocate((int) Math.min(BLOCK_BYTES, size - start)), start);
                }
                case TRUNCATE -> file.truncate(at);
                case DELETE -> Files.delete(path);
            }
            file.force(true);
        }
    }
}
