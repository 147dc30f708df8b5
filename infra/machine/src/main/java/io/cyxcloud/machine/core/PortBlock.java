package io.cyxcloud.machine.core;

import java.util.Objects;

/**
 * The consecutive internal ports of one machine.
 *
 * <pre>
 * +0        peer API
 * +1        metadata queries
 * +2..+13   four log slots: internal, controller and external listener
 * +14..+61  storage nodes, one per disk (TCP and UDP)
 * +62       console, unless it has its own port
 * </pre>
 */
public record PortBlock(int first) {
    public static final int LOG_SLOTS = 4;

    /** The most disks that a machine can have at one time. */
    public static final int DISKS_MAX = 48;

    private static final int LOG_OFFSET = 2;
    private static final int PORTS_PER_LOG_SLOT = 3;
    private static final int DISK_OFFSET = LOG_OFFSET + LOG_SLOTS * PORTS_PER_LOG_SLOT;

    /** The number of ports in a block. */
    public static final int SIZE = DISK_OFFSET + DISKS_MAX + 1;

    public PortBlock {
        if (first < 1 || first > 65_536 - SIZE) {
            throw new IllegalArgumentException(
                    "first port %d: expected 1 to %d".formatted(first, 65_536 - SIZE));
        }
    }

    public int peer() {
        return first;
    }

    public int metadata() {
        return first + 1;
    }

    /** Returns the port for the cluster's own Kafka clients, for a slot from 0 to 3. */
    public int logInternal(int slot) {
        return first + LOG_OFFSET + Objects.checkIndex(slot, LOG_SLOTS) * PORTS_PER_LOG_SLOT;
    }

    public int logController(int slot) {
        return logInternal(slot) + 1;
    }

    /** Returns the port of the listener that advertises the machine's IP address. */
    public int logExternal(int slot) {
        return logInternal(slot) + 2;
    }

    /** Returns a disk's port. Disk numbers that differ by {@link #DISKS_MAX} share one. */
    public int disk(int diskNumber) {
        return first + DISK_OFFSET + (diskNumber - 1) % DISKS_MAX;
    }

    public int console() {
        return first + SIZE - 1;
    }

    public boolean contains(int port) {
        return port >= first && port < first + SIZE;
    }
}
