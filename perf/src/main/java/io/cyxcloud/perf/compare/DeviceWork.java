package io.cyxcloud.perf.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The work of block devices, as Linux 5.5 and later count it, for all processes together. */
public record DeviceWork(double flushes, double writtenBytes) {
    /** The figures of a file system without a single device, such as tmpfs or Btrfs. */
    static final DeviceWork UNKNOWN = new DeviceWork(Double.NaN, Double.NaN);

    // See Documentation/block/stat.rst in the kernel's source.
    private static final int WRITTEN_SECTORS_FIELD = 6;
    private static final int FLUSHES_FIELD = 15;
    private static final int SECTOR_BYTES = 512;

    /** Returns the totals of the devices under these paths, to subtract from a later reading. */
    public static DeviceWork read(List<Path> paths) throws IOException {
        Set<Path> devices = new HashSet<>();
        for (Path path : paths) {
            long id = (long) Files.getAttribute(path, "unix:dev");
            Path device =
                    Path.of(
                            "/sys/dev/block/%d:%d"
                                    .formatted(
                                            (id >> 8) & 0xfff,
                                            (id & 0xff) | ((id >> 12) & 0xfff00)));
            if (Files.notExists(device)) {
                return UNKNOWN;
            }
            // Flushes are counted only for the whole disk.
            devices.add(
                    device.resolve(Files.exists(device.resolve("partition")) ? ".." : ".")
                            .toRealPath());
        }
        long flushes = 0;
        long sectors = 0;
        for (Path device : devices) {
            String[] fields = Files.readString(device.resolve("stat")).strip().split(" +", -1);
            if (fields.length <= FLUSHES_FIELD) {
                return UNKNOWN;
            }
            flushes += Long.parseLong(fields[FLUSHES_FIELD]);
            sectors += Long.parseLong(fields[WRITTEN_SECTORS_FIELD]);
        }
        return new DeviceWork((double) flushes, (double) sectors * SECTOR_BYTES);
    }

    public DeviceWork minus(DeviceWork earlier) {
        return new DeviceWork(flushes - earlier.flushes, writtenBytes - earlier.writtenBytes);
    }
}
