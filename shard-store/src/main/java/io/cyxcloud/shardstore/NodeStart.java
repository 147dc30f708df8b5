package io.cyxcloud.shardstore;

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
 * Records one start of a node. The start time and the directory's location are written to the file {@code node-start} in each data directory before the first heartbeat. Start times increase even if the clock goes backwards, so if two processes run on copies of one directory, the later process has the greater time.
 * @param startedMs Unix ms; greater than that of every earlier start in these directories
 * @param previousMs time of the previous start, or 0 if there was none
 * @param isElsewhere whether a directory was moved or the machine rebooted; in that case holding the directory lock does not prove that the previous process has ended
 */
record NodeStart(long startedMs, long previousMs, boolean isElsewhere) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeStart.class);
    private static final String FILE_NAME = "node-start";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /**
 * Computes the next start for directories that this process has locked.
 */
    static NodeStart next(List<Path> folders, long nowMs) {
        long previousMs = 0;
        boolean elsewhere = false;
        for (Path folder : folders) {
            try {
                List<String> lines = Files.readAllLines(folder.resolve(FILE_NAME));
                previousMs = Math.max(previousMs, Long.parseLong(lines.getFirst().strip()));
                elsewhere |= !lines.getLast().strip().equals(place(folder));
            } catch (NoSuchFileException e) {
                // A new directory is not a copy.
            } catch (IOException | NumberFormatException | NoSuchElementException e) {
                LOG.warn("cannot read {} in {}: {}", FILE_NAME, folder, e.toString());
                elsewhere = true;
            }
        }
        return new NodeStart(Math.max(nowMs, previousMs + 1), previousMs, elsewhere);
    }

    /**
 * Durably writes this start to every writable directory.
 */
    void keep(List<Path> folders) {
        for (Path folder : folders) {
            try {
                DurableFiles.replace(
                        folder.resolve(FILE_NAME), startedMs + "\n" + place(folder) + "\n");
            } catch (IOException e) {
                LOG.warn("cannot write {} in {}: {}", FILE_NAME, folder, e.toString());
            }
        }
    }

    /**
 * Returns the kernel's boot id combined with the directory's file key.
 */
    private static String place(Path folder) throws IOException {
        String boot = Files.isReadable(BOOT_ID) ? Files.readString(BOOT_ID).strip() : "unknown";
        var attributes = Files.readAttributes(folder, BasicFileAttributes.class);
        return boot + " " + attributes.fileKey();
    }
}
