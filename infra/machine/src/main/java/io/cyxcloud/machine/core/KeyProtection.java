package io.cyxcloud.machine.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Derives from a roster which cluster secrets protect the keys on the disks. */
public final class KeyProtection {
    private static final int NAMES_SHOWN_MAX = 8;

    private KeyProtection() {}

    /** Returns one line for the operator. */
    public static String describe(Roster roster) {
        Map<String, List<String>> disks = new TreeMap<>();
        List<String> exposed = new ArrayList<>();
        for (MachineEntry machine : roster.members()) {
            for (DiskEntry disk : machine.disks()) {
                if (disk.state() == DiskState.RETIRED) {
                    continue; // A replaced disk counts: it has the keys, and may return.
                }
                disks.computeIfAbsent(disk.secretId(), _ -> new ArrayList<>())
                        .add(machine.nameOf(disk).toString());
                if (disk.exposed()) {
                    exposed.add(machine.nameOf(disk).toString());
                }
            }
        }
        if (disks.keySet().stream().allMatch(String::isEmpty)) {
            return "No cluster secret is set, so each disk holds the keys unencrypted.";
        }
        String exposure =
                exposed.isEmpty()
                        ? ""
                        : "The cluster secret does not protect %s: the same drive holds the secret or the decrypted keys."
                                .formatted(list(exposed));
        if (disks.size() == 1) {
            return exposed.isEmpty()
                    ? "The cluster secret encrypts the keys on every disk."
                    : exposure;
        }
        return disks.entrySet().stream()
                .map(group -> describe(group.getKey(), group.getValue()))
                .collect(Collectors.joining("; ", "The cluster secret differs: ", ". " + exposure))
                .strip();
    }

    private static String describe(String secretId, List<String> names) {
        return (secretId.isEmpty() ? "unencrypted keys" : "id " + secretId) + " on " + list(names);
    }

    private static String list(List<String> names) {
        int shown = Math.min(names.size(), NAMES_SHOWN_MAX);
        return String.join(", ", names.subList(0, shown))
                + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
    }
}
