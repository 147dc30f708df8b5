package io.cyxcloud.server.machine.disk;

import io.cyxcloud.server.machine.core.DiskName;
import java.nio.file.Path;
import java.util.UUID;

/**
 * A formatted disk at its current path.
 *
 * @param root absolute
 */
public record Disk(Path root, DiskLabel label) {
    static final String SHARED = "cluster";

    public int number() {
        return label.number();
    }

    public UUID id() {
        return label.id();
    }

    public DiskName name() {
        return label.name();
    }

    /** Returns the directory with this disk's copy of the shared files, mode 700. */
    public Path shared() {
        return root.resolve(SHARED);
    }

    public Path rosterFile() {
        return shared().resolve(RosterFile.NAME);
    }

    /** Returns the storage node's data directory. */
    public Path shards() {
        return root.resolve("shards");
    }

    /** Returns the log replica's directory, which exists only on disks that have one. */
    public Path log() {
        return root.resolve("log");
    }

    /** Returns the parent of the state stores, which one disk of each machine holds. */
    public Path state() {
        return root.resolve("state");
    }

    @Override
    public String toString() {
        return name() + " (" + root + ")";
    }
}
