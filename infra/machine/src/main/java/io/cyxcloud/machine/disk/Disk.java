package io.cyxcloud.machine.disk;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.runtime.pki.SecretsDirectory;
import io.cyxcloud.shardstore.reconcile.DamageCheck;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A formatted disk at its current path. The roles' directories include the disk's name, so that a
 * role which is still stopping cannot write into those of a replacement at the same path.
 *
 * @param root absolute
 */
public record Disk(Path root, DiskLabel label) {
    static final String SHARED = "cluster";

    /** The file in {@link #SHARED} that holds the machine's id until the disk has a label. */
    static final String RESERVED_ID = "machine-id";

    static final String SHARDS = "shards";
    static final String LOG = "log";
    static final String STATE = "state";

    /** Matches what the server itself appends to the name of a role's directory. */
    private static final String OWN_SUFFIX = "(|\\.deleted|\\.set-aside-\\d+)";

    /** Returns the disk in a directory, for offline tools; empty if it has no intact label. */
    public static Optional<Disk> in(Path directory) {
        try {
            return Optional.of(new Disk(directory.toAbsolutePath(), DiskLabel.read(directory)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Checks the formats of a disk, or of a role's directory, without writing.
     *
     * @throws OperatorException if this version cannot read a part of it
     */
    public static void requireReadable(Path directory) {
        Optional<String> problem = formatProblem(directory);
        if (problem.isPresent()) {
            throw DiskChecks.reject(directory + " " + problem.get());
        }
    }

    /** Needs no intact label, and assumes nothing about the other fields of a newer one. */
    static Optional<String> formatProblem(Path directory) {
        return Stream.concat(Stream.of(directory), entries(directory, SHARDS, LOG))
                .flatMap(marked -> DataFormat.problemIn(marked).stream())
                .findFirst()
                .or(() -> DiskLabel.formatIn(directory).flatMap(DataFormat.LAYOUT::problem))
                .or(() -> RosterFile.problem(directory.resolve(SHARED).resolve(RosterFile.NAME)));
    }

    public int number() {
        return label.number();
    }

    /** Returns the disk's id in the roster. */
    public UUID id() {
        return DiskLabel.digest(label.id());
    }

    /**
     * Returns whether a roster has this disk as retired, or another under its name. A replaced disk
     * has not left: it may have the only intact copy of a record.
     */
    public boolean hasLeft(Roster roster) {
        return entryIn(roster)
                .filter(entry -> entry.state() == DiskState.RETIRED || !entry.id().equals(id()))
                .isPresent();
    }

    /** Returns whether a roster allows the use of its {@link #log} directory. */
    public boolean holdsLog(Roster roster) {
        return entryIn(roster).filter(DiskEntry::holdsLog).isPresent();
    }

    public DiskName name() {
        return label.name();
    }

    /** Returns the directory with this disk's copy of the shared files, mode 700. */
    public Path shared() {
        return root.resolve(SHARED);
    }

    public Path keyFile() {
        return new SecretsDirectory(shared()).keyFile();
    }

    public Path rosterFile() {
        return shared().resolve(RosterFile.NAME);
    }

    /** Returns the disk's data directory. */
    public Path shards() {
        return root.resolve(SHARDS).resolve(name().toString());
    }

    /** Makes the disk's node check all of its shards, now or when it starts. */
    void markSuspect() throws IOException {
        DurableFiles.replace(
                DurableFiles.createDirectories(shards()).resolve(DamageCheck.MARKER), "");
    }

    /** Returns the log replica's directory, which exists only on disks that have one. */
    public Path log() {
        return root.resolve(LOG).resolve(name().toString());
    }

    /** Returns the parent of the state stores, which one disk of each machine holds. */
    public Path state() {
        return root.resolve(STATE).resolve(name().toString());
    }

    /**
     * Returns what lies beside the roles' directories under another name, such as a copy from
     * another disk. Nothing uses or deletes it. Blocks.
     */
    public List<Path> strays() {
        return entries(root, SHARDS, LOG, STATE)
                .filter(entry -> !entry.toFile().getName().matches(name() + OWN_SUFFIX))
                .sorted()
                .toList();
    }

    private static Stream<Path> entries(Path root, String... roles) {
        return Stream.of(roles)
                .flatMap(role -> Stream.ofNullable(root.resolve(role).toFile().listFiles()))
                .flatMap(Stream::of)
                .map(File::toPath);
    }

    /** Returns the entry that has this disk's name. */
    public Optional<DiskEntry> entryIn(Roster roster) {
        return roster.machine(name().machine()).flatMap(machine -> machine.disk(number()));
    }

    @Override
    public String toString() {
        return name() + " (" + root + ")";
    }
}
