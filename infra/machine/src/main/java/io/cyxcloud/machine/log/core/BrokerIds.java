package io.cyxcloud.machine.log.core;

import io.cyxcloud.machine.core.DiskName;
import java.util.Collection;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Derives Kafka node ids from disks. In decimal, an id is the machine number, four digits for the
 * disk number and one for the generation: 200030 is the first replica on {@code m2-d3}. An emptied
 * disk takes another generation, because Kafka assumes that an id still has its votes and records.
 */
public final class BrokerIds {
    private static final int GENERATIONS = 10;
    private static final int DISK_NUMBERS = 10_000;

    private BrokerIds() {}

    /** Returns the disk's lowest id that is not taken, if any. */
    public static OptionalInt unused(DiskName disk, Collection<Integer> taken) {
        if (disk.disk() >= DISK_NUMBERS) {
            throw new IllegalArgumentException("the number of " + disk + " is too high");
        }
        int first = Math.multiplyExact(disk.machine(), DISK_NUMBERS * GENERATIONS);
        return IntStream.range(0, GENERATIONS)
                .map(generation -> first + disk.disk() * GENERATIONS + generation)
                .filter(id -> !taken.contains(id))
                .findFirst();
    }

    public static DiskName disk(int brokerId) {
        return new DiskName(machine(brokerId), brokerId / GENERATIONS % DISK_NUMBERS);
    }

    public static int machine(int brokerId) {
        return brokerId / (DISK_NUMBERS * GENERATIONS);
    }
}
