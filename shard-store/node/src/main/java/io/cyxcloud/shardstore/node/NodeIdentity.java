package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.reconcile.DamageCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the file that records a data directory's node id and a random disk id. Without this
 * check, a directory mounted on the wrong node would serve shards that the event log locates
 * elsewhere.
 */
public final class NodeIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(NodeIdentity.class);
    private static final String FILE_NAME = "disk-id";

    private NodeIdentity() {}

    /**
     * Claims new directories for the node and checks that existing ones belong to it. Unreadable
     * directories are only logged here; opening them fails later.
     *
     * @throws StorageDirectoryException if a directory belongs to another node, or two have the
     *     same disk id
     */
    static void claim(List<Path> directories, DiskId id) {
        Map<String, Path> seen = new HashMap<>();
        for (Path directory : directories) {
            try {
                String disk = claim(directory, id);
                Path before = seen.putIfAbsent(disk, directory);
                if (before != null) {
                    throw StorageDirectoryException.rejection(
                            "directories "
                                    + before
                                    + " and "
                                    + directory
                                    + " are copies of one disk");
                }
            } catch (IOException e) {
                LOG.warn("{} cannot be read: {}", directory, e.toString());
            }
        }
    }

    /**
     * Rewrites a damaged file, and requests a {@link DamageCheck}. The directory must be known to
     * be the node's.
     */
    public static void repair(Path directory, DiskId id) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (Files.exists(file)
                && !Files.readString(file, StandardCharsets.ISO_8859_1)
                        .matches(Pattern.quote(id.value()) + "\n[0-9a-f-]{36}\n")) {
            DurableFiles.replace(directory.resolve(DamageCheck.MARKER), "");
            var _ = write(file, id);
        }
    }

    /** Returns the node that has claimed a directory; empty if that cannot be read. */
    public static Optional<DiskId> owner(Path directory) {
        try {
            return Files.readAllLines(directory.resolve(FILE_NAME)).stream()
                    .findFirst()
                    .map(line -> new DiskId(line.strip()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Claims one directory and returns its disk id, which is generated on first use. */
    private static String claim(Path directory, DiskId id) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        DurableFiles.createDirectories(directory);
        if (!Files.exists(file)) {
            return write(file, id);
        }
        List<String> lines = Files.readAllLines(file);
        String owner = lines.isEmpty() ? "" : lines.getFirst().strip();
        if (!owner.equals(id.value())) {
            throw StorageDirectoryException.rejection(
                    "directory " + directory + " belongs to disk '" + owner + "', not to " + id);
        }
        return lines.size() > 1 ? lines.get(1).strip() : write(file, id);
    }

    private static String write(Path file, DiskId id) throws IOException {
        String disk = UUID.randomUUID().toString();
        DurableFiles.replace(file, id.value() + "\n" + disk + "\n");
        return disk;
    }
}
