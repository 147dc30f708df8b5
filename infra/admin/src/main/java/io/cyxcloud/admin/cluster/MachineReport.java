package io.cyxcloud.admin.cluster;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import java.util.List;
import java.util.Locale;

/**
 * One machine in {@code cyxcloud machine}. Pure.
 *
 * @param state active, draining or joining
 * @param responding whether its peer API responds
 */
public record MachineReport(
        String name,
        String state,
        boolean responding,
        String address,
        int s3Port,
        int peerPort,
        List<DiskRow> disks) {
    /** A disk, as its machine last reported it. */
    public record DiskRow(
            String name, String state, boolean logReplica, boolean metadataOnly, String path) {}

    static MachineReport of(MachineEntry machine, boolean responding) {
        return new MachineReport(
                machine.name(),
                machine.disks().isEmpty() ? "joining" : text(machine.state()),
                responding,
                machine.address(),
                machine.s3Port(),
                machine.ports().peer(),
                machine.knownDisks().stream()
                        .map(disk ->
                                new DiskRow(
                                        machine.nameOf(disk).toString(),
                                        text(disk.state()),
                                        disk.logSlot() != DiskEntry.NO_LOG_SLOT,
                                        disk.metadataOnly(),
                                        disk.path()))
                        .toList());
    }

    /** Returns a line for the machine, and one for each disk. */
    public String lines() {
        StringBuilder out =
                new StringBuilder(
                        "%-10s %-9s %-5s %s, S3 port %d%n"
                                .formatted(
                                        name, state, responding ? "up" : "down", address, s3Port));
        for (DiskRow disk : disks) {
            out.append(
                    "  %-8s %-9s %-5s %s%n"
                            .formatted(
                                    disk.name(),
                                    disk.state(),
                                    disk.logReplica() ? "log" : "",
                                    disk.path() + (disk.metadataOnly() ? " (metadata)" : "")));
        }
        return out.toString();
    }

    private static String text(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
