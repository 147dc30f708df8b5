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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the file that records a data directory's node id, a random disk id and, if the node has
 * several directories, their number. Without this check, a directory mounted on the wrong node
 * would serve shards that the event log locates elsewhere.
 */
public final class NodeIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(NodeIdentity.class);
    private static final String FILE_NAME = "disk-id";

    private record Claim(String owner, String disk, int directoryCount) {
        /** A missing line is empty. */
        static Claim read(Path directory) throws IOException {
            List<String> lines = Files.readAllLines(directory.resolve(FILE_NAME));
            IntFunction<String> line = i -> i < lines.size() ? lines.get(i).strip() : "";
            String count = line.apply(2);
            return new Claim(
                    line.apply(0),
                    line.apply(1),
                    count.matches("[0-9]{1,9}") ? Integer.parseInt(count) : 1);
        }

        void write(Path directory) throws IOException {
            DurableFiles.replace(
                    directory.resolve(FILE_NAME),
                    owner + "\n" + disk + "\n" + (directoryCount > 1 ? directoryCount + "\n" : ""));
        }
    }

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
                String disk = claim(directory, id, directories.size());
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
            new Claim(id.value(), UUID.randomUUID().toString(), 1).write(directory);
        }
    }

    /** Returns the nodes that have all of their data directories among the given ones. */
    public static Set<DiskId> completeOwners(List<Path> directories) {
        Map<DiskId, Set<String>> found = new HashMap<>();
        Map<DiskId, Integer> expected = new HashMap<>();
        for (Path directory : directories) {
            try {
                Claim claim = Claim.read(directory);
                DiskId owner = new DiskId(claim.owner());
                found.computeIfAbsent(owner, _ -> new HashSet<>()).add(claim.disk());
                expected.merge(owner, claim.directoryCount(), Math::max);
            } catch (IOException | IllegalArgumentException e) {
                LOG.warn("{} has no intact {}: {}", directory, FILE_NAME, e.toString());
            }
        }
        found.entrySet()
                .removeIf(node -> node.getValue().size() < expected.getOrDefault(node.getKey(), 1));
        return found.keySet();
    }

    /** Claims one directory and returns its disk id, which is generated on first use. */
    private static String claim(Path directory, DiskId id, int directoryCount) throws IOException {
        DurableFiles.createDirectories(directory);
        Claim stored =
                Files.exists(directory.resolve(FILE_NAME))
                        ? Claim.read(directory)
                        : new Claim(id.value(), "", 1);
        if (!stored.owner().equals(id.value())) {
            throw StorageDirectoryException.rejection(
                    "directory %s belongs to disk '%s', not to %s"
                            .formatted(directory, stored.owner(), id));
        }
        String disk = stored.disk().isEmpty() ? UUID.randomUUID().toString() : stored.disk();
        Claim current = new Claim(id.value(), disk, directoryCount);
        if (!current.equals(stored)) {
            current.write(directory);
        }
        return disk;
    }
}
