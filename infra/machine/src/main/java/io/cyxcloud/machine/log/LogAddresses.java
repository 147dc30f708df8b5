package io.cyxcloud.machine.log;

import io.cyxcloud.kafka.broker.ReplicaSetting.Address;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntBiFunction;

/** Lists the addresses at which log replicas may be found. */
final class LogAddresses {
    private LogAddresses() {}

    static List<String> brokers(Roster roster) {
        return possible(roster, PortBlock::logInternal);
    }

    static List<String> controllers(Roster roster) {
        return possible(roster, PortBlock::logController);
    }

    /** Returns the external listeners of the present replicas. */
    static List<String> external(Roster roster) {
        List<String> addresses = new ArrayList<>();
        for (MachineEntry machine : roster.members()) {
            machine.memberDisks().stream()
                    .filter(disk -> disk.logSlot() != DiskEntry.NO_LOG_SLOT)
                    .map(disk -> machine.ports().logExternal(disk.logSlot()))
                    .forEach(
                            port -> addresses.add(new Address(machine.address(), port).toString()));
        }
        return addresses;
    }

    /**
     * Includes the slots that are free now, because a client keeps its list while replicas move.
     * The lowest free slot is assigned first, so a machine has used no more slots than disks.
     */
    private static List<String> possible(Roster roster, ToIntBiFunction<PortBlock, Integer> port) {
        List<String> addresses = new ArrayList<>();
        for (MachineEntry machine : roster.members()) {
            int slotCount = Math.clamp(machine.disks().size(), 1, machine.logSlotCount());
            for (int slot = 0; slot < slotCount; slot++) {
                addresses.add(
                        roster.host(machine.number())
                                + ":"
                                + port.applyAsInt(machine.ports(), slot));
            }
        }
        return addresses;
    }
}
