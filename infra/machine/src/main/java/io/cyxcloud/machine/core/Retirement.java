package io.cyxcloud.machine.core;

import io.cyxcloud.events.value.AdminStateKind;
import io.cyxcloud.events.value.ClusterMap;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.DiskInfo;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A storage node whose disk is no longer a member, but which the cluster map still counts on.
 *
 * @param successor the node of the disk that was mounted in its place, if that has yet to join
 */
public record Retirement(DiskId id, @Nullable DiskId successor) {
    /** Returns the retirements that the roster has and the map lacks. */
    public static List<Retirement> pending(Roster roster, ClusterMap map) {
        List<Retirement> pending = new ArrayList<>();
        for (MachineEntry machine : roster.machines()) {
            for (DiskEntry disk : machine.disks()) {
                if (machine.state() == MachineState.REMOVED || !disk.state().isMember()) {
                    Retirement retirement =
                            new Retirement(
                                    machine.nameOf(disk).id(), successor(machine, disk, map));
                    if (map.disk(retirement.id).filter(retirement::changes).isPresent()) {
                        pending.add(retirement);
                    }
                }
            }
        }
        return pending;
    }

    private boolean changes(DiskInfo current) {
        boolean awaitsSuccessor = successor != null && successor.equals(current.successor());
        return !current.hasAdminState(AdminStateKind.REMOVED) && !awaitsSuccessor;
    }

    private static @Nullable DiskId successor(MachineEntry machine, DiskEntry old, ClusterMap map) {
        return machine.shardDisks().stream()
                .filter(_ -> machine.state() != MachineState.REMOVED)
                .filter(disk -> disk.number() > old.number() && disk.path().equals(old.path()))
                .map(disk -> machine.nameOf(disk).id())
                .filter(node -> map.disk(node).isEmpty())
                .findFirst()
                .orElse(null);
    }
}
