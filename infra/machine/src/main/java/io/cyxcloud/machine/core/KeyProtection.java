package io.cyxcloud.machine.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Derives from a roster which cluster secrets protect the keys on the member disks. */
public final class KeyProtection {
    private static final int NAMES_SHOWN_MAX = 8;

    private KeyProtection() {}

    /** Returns the ids of the secrets that machines use: several during a change. */
    public static List<String> secretIds(Roster roster) {
        return roster.members().stream()
                .flatMap(machine -> machine.memberDisks().stream())
                .filter(disk -> disk.state().isWorking() && !disk.secretId().isEmpty())
                .map(DiskEntry::secretId)
                .distinct()
                .toList();
    }

    /** Returns one sentence for the operator. */
    public static String describe(Roster roster) {
        Map<String, List<String>> disks = new TreeMap<>();
        for (MachineEntry machine : roster.members()) {
            for (DiskEntry disk : machine.memberDisks()) {
                disks.computeIfAbsent(disk.secretId(), _ -> new ArrayList<>())
                        .add(machine.nameOf(disk).toString());
            }
        }
        if (disks.keySet().stream().allMatch(String::isEmpty)) {
            return "No cluster secret is set, so each disk holds the keys unencrypted.";
        }
        return disks.size() == 1
                ? "The cluster secret encrypts the keys on every disk."
                : disks.entrySet().stream()
                        .map(group -> describe(group.getKey(), group.getValue()))
                        .collect(Collectors.joining("; ", "The cluster secret differs: ", "."));
    }

    private static String describe(String secretId, List<String> names) {
        int shown = Math.min(names.size(), NAMES_SHOWN_MAX);
        return (secretId.isEmpty() ? "unencrypted keys" : "id " + secretId)
                + " on "
                + String.join(", ", names.subList(0, shown))
                + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
    }
}
