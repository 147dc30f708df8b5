package io.cyxcloud.shardstore.node;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.reconcile.DamageCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the file that records a data directory's node id, a random disk id and, if the node has
 * several directories, the disk ids of all. Without this check, a directory mounted on the wrong
 * node would serve shards that the event log locates elsewhere.
 */
public final class NodeIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(NodeIdentity.class);
    private static final String FILE_NAME = "disk-id";

    /** Stands for the disk id of a directory that could not be read. */
    private static final String UNKNOWN = "unknown";

    private record Claim(String owner, String disk, List<String> all) {
        /** A missing line is empty. */
        static Claim read(Path directory) throws IOException {
            List<String> lines =
                    Files.readAllLines(directory.resolve(FILE_NAME)).stream()
                            .map(String::strip)
                            .toList();
            return new Claim(
                    lines.isEmpty() ? "" : lines.getFirst(),
                    lines.size() < 2 ? "" : lines.get(1),
                    lines.stream().skip(2).toList());
        }

        void write(Path directory) throws IOException {
            String rest = all.stream().map(one -> one + "\n").collect(Collectors.joining());
            DurableFiles.replace(directory.resolve(FILE_NAME), owner + "\n" + disk + "\n" + rest);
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
        List<String> all = new ArrayList<>();
        for (Path directory : directories) {
            try {
                String disk = claim(directory, id);
                Path before = seen.putIfAbsent(disk, directory);
                if (before != null) {
                    throw StorageDirectoryException.rejection(
                            "directories %s and %s are copies of one disk"
                                    .formatted(before, directory));
                }
                all.add(disk);
            } catch (IOException e) {
                LOG.warn("{} cannot be read: {}", directory, e.toString());
                all.add(UNKNOWN);
            }
        }
        seen.forEach((disk, directory) -> {
            Claim current = new Claim(id.value(), disk, all.size() > 1 ? all : List.of());
            try {
                if (!current.equals(Claim.read(directory))) {
                    current.write(directory);
                }
            } catch (IOException e) {
                LOG.warn("cannot write {} in {}: {}", FILE_NAME, directory, e.toString());
            }
        });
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
            var _ = write(directory, id);
        }
    }

    /** Returns the nodes that have all of their data directories among the given ones. */
    public static Set<DiskId> completeOwners(List<Path> directories) {
        Set<String> found = new HashSet<>();
        Map<DiskId, Set<String>> expected = new HashMap<>();
        for (Path directory : directories) {
            try {
                Claim claim = Claim.read(directory);
                expected.computeIfAbsent(new DiskId(claim.owner()), _ -> new HashSet<>())
                        .addAll(claim.all());
                found.add(claim.disk());
            } catch (IOException | IllegalArgumentException e) {
                LOG.warn("{} has no intact {}: {}", directory, FILE_NAME, e.toString());
            }
        }
        expected.values().removeIf(disks -> !found.containsAll(disks));
        return expected.keySet();
    }

    /** Claims one directory and returns its disk id, which is generated on first use. */
    private static String claim(Path directory, DiskId id) throws IOException {
        DurableFiles.createDirectories(directory);
        if (!Files.exists(directory.resolve(FILE_NAME))) {
            return write(directory, id);
        }
        Claim stored = Claim.read(directory);
        if (!stored.owner().equals(id.value())) {
            throw StorageDirectoryException.rejection(
                    "directory %s belongs to disk '%s', not to %s"
                            .formatted(directory, stored.owner(), id));
        }
        return stored.disk().isEmpty() ? write(directory, id) : stored.disk();
    }

    private static String write(Path directory, DiskId id) throws IOException {
        String disk = UUID.randomUUID().toString();
        new Claim(id.value(), disk, List.of()).write(directory);
        return disk;
    }
}
