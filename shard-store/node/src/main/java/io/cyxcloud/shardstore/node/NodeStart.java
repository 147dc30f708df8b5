package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.NoSuchElementException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records one start of a node. The start time and the directory's location are written to the file
 * {@code node-start} in each data directory before the first heartbeat. Start times increase even
 * if the clock goes backwards, so if two processes run on copies of one directory, the later
 * process has the greater time.
 *
 * @param startedMs Unix ms; greater than that of every earlier start in these directories
 * @param previousMs time of the previous start, or 0 if there was none
 * @param isRelocated whether a directory was moved or the machine rebooted; in that case holding
 *     the directory lock does not prove that the previous process has ended
 */
record NodeStart(long startedMs, long previousMs, boolean isRelocated) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStart.class);
    private static final String FILE_NAME = "disk-start";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** Computes the next start for directories that this process has locked. */
    static NodeStart next(List<Path> directories, long nowMs) {
        long previousMs = 0;
        boolean relocated = false;
        for (Path directory : directories) {
            try {
                List<String> lines = Files.readAllLines(directory.resolve(FILE_NAME));
                previousMs = Math.max(previousMs, Long.parseLong(lines.getFirst().strip()));
                relocated |= !lines.getLast().strip().equals(locationFingerprint(directory));
            } catch (NoSuchFileException e) {
                // A new directory is not a copy.
            } catch (IOException | NumberFormatException | NoSuchElementException e) {
                LOG.warn("cannot read {} in {}: {}", FILE_NAME, directory, e.toString());
                relocated = true;
            }
        }
        return new NodeStart(Math.max(nowMs, previousMs + 1), previousMs, relocated);
    }

    /** Durably writes this start to every writable directory. */
    void persist(List<Path> directories) {
        for (Path directory : directories) {
            try {
                DurableFiles.replace(
                        directory.resolve(FILE_NAME),
                        startedMs + "\n" + locationFingerprint(directory) + "\n");
            } catch (IOException e) {
                LOG.warn("cannot write {} in {}: {}", FILE_NAME, directory, e.toString());
            }
        }
    }

    /** Returns the kernel's boot id combined with the directory's file key. */
    private static String locationFingerprint(Path directory) throws IOException {
        String boot = Files.isReadable(BOOT_ID) ? Files.readString(BOOT_ID).strip() : "unknown";
        var attributes = Files.readAttributes(directory, BasicFileAttributes.class);
        return boot + " " + attributes.fileKey();
    }
}
