package io.cyxcloud.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The ways in which a disk damages a file. */
public enum FileDamage {
    FLIPPED,
    ZEROED,
    TRUNCATED,
    MISSING;

    /** Returns the regular files below a directory, sorted. */
    public static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /** Damages a file in place. An empty file can only go missing. */
    public void apply(Path file, Random random) throws IOException {
        if (this == MISSING) {
            Files.delete(file);
            return;
        }
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length > 0) {
            int at = random.nextInt(bytes.length);
            bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            Files.write(
                    file,
                    this == FLIPPED
                            ? bytes
                            : this == ZEROED ? new byte[bytes.length] : Arrays.copyOf(bytes, at));
        }
    }
}
