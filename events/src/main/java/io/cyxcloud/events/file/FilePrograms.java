package io.cyxcloud.events.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Runs the system's programs for file operations that Java lacks. Blocking and thread-safe. */
public final class FilePrograms {
    private FilePrograms() {}

    /**
     * Runs a command with an absolute path as its last argument.
     *
     * @throws FileSystemException if it fails, with {@code consequence} and its error output
     */
    public static void run(String consequence, Path file, String... command) throws IOException {
        Process process =
                new ProcessBuilder(
                                Stream.concat(Stream.of(command), Stream.of(file.toString()))
                                        .toList())
                        .start();
        String error = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new FileSystemException(
                    file.toString(), null, consequence + ": " + error.strip());
        }
    }
}
