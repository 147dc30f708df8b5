package io.cyxcloud.runtime.log;

import io.cyxcloud.events.integrity.Alert;
import io.cyxcloud.events.integrity.AlertKind;
import java.util.Optional;

/**
 * The file system of one log directory of a broker, and the thresholds that apply to it. Immutable.
 *
 * @param name the disk of a server, or else the broker
 * @param freeBytesMin below this much free space, gateways reject new objects
 * @param isDispensable whether the log continues without this broker, so that they need not
 */
public record BrokerDisk(
        String name,
        String directory,
        long totalBytes,
        long freeBytes,
        long freeBytesMin,
        boolean isDispensable) {
    private static final int MIB_BITS = 20;
    private static final long FREE_BYTES_LOW = 32L << MIB_BITS;

    /** Two days of the heartbeats of 14 disks, or millions of deletes. */
    private static final long FREE_BYTES_HIGH = 512L << MIB_BITS;

    private static final long WARNING_BYTES_HIGH = 4L << 30;

    /**
     * Returns the free space that is reserved for reads, deletes and heartbeats.
     *
     * @param configuredBytes {@code kafka.diskFreeMin}; 0 derives it from the size of the disk
     */
    public static long freeBytesMin(long totalBytes, long configuredBytes) {
        return configuredBytes > 0
                ? configuredBytes
                : Math.min(
                        totalBytes / 8,
                        Math.clamp(totalBytes / 32, FREE_BYTES_LOW, FREE_BYTES_HIGH));
    }

    /** Returns whether new objects are rejected. */
    public boolean isFull() {
        return freeBytes < freeBytesMin && !isDispensable;
    }

    /** Returns whether an operator should act before the disk is full. */
    public boolean isLow() {
        return freeBytes
                < Math.max(3 * freeBytesMin, Math.min(totalBytes / 10, WARNING_BYTES_HIGH));
    }

    /** Describes the free space and its consequence in one line. */
    public String finding() {
        String consequence =
                isDispensable
                        ? "its log replica stops when no space is left"
                        : "new objects %s rejected below %d MiB"
                                .formatted(
                                        isFull() ? "are being" : "will be",
                                        freeBytesMin >> MIB_BITS);
        return "%s has %d of %d MiB free in %s; %s"
                .formatted(
                        name,
                        freeBytes >> MIB_BITS,
                        totalBytes >> MIB_BITS,
                        directory,
                        consequence);
    }

    /** Returns the advice for an operator whose disk is low. */
    public static String remedy() {
        return "free space on that file system or grow it; if shards share it, delete"
                + " objects and run 'cyxcloud trim-history'";
    }

    /** Returns an alert if the disk is low or full. */
    public Optional<Alert> alert() {
        return isLow()
                ? Optional.of(
                        new Alert(AlertKind.BROKER_DISK_LOW, isFull(), finding() + ": " + remedy()))
                : Optional.empty();
    }
}
