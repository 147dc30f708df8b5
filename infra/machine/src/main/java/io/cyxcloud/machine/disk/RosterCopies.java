package io.cyxcloud.machine.disk;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The roster's copies on disks, which the cluster secret authenticates. Blocking and thread-safe.
 */
public record RosterCopies(ClusterSecret secret) {
    private static final String TAG = "hmac";

    /**
     * Merges the copies that can be trusted.
     *
     * @throws OperatorException if there is none
     */
    public Roster merge(List<Disk> disks) {
        return trusted(disks).values().stream()
                .reduce(Roster::merge)
                .orElseThrow(() -> DiskChecks.reject(whyNone(disks)));
    }

    private String whyNone(List<Disk> disks) {
        Optional<Disk> readable =
                disks.stream().filter(disk -> DiskSet.readRoster(disk).isPresent()).findFirst();
        if (readable.isEmpty()) {
            return "no disk has an intact cluster/roster.json. Copy it from another machine of the cluster";
        }
        return authentic(disks).isEmpty()
                ? "wrong cluster secret for %s, or someone has replaced that file. Provide the right one %s. To change it, also set %3$s_FILE. If this machine has had none so far, start it with %3$s=none"
                        .formatted(
                                readable.get().rosterFile(),
                                ClusterSecret.WHERE,
                                ClusterSecret.PREVIOUS)
                : "the disks have removed each other from the cluster. List only the current ones";
    }

    /**
     * Returns the authentic copies, without those of disks that have left according to the rest.
     */
    public Map<Disk, Roster> trusted(List<Disk> disks) {
        Map<Disk, Roster> all = authentic(disks);
        Map<Disk, Roster> trusted = new HashMap<>(all);
        trusted.keySet()
                .removeIf(disk ->
                        all.entrySet().stream()
                                .filter(other -> !other.getKey().equals(disk))
                                .map(Map.Entry::getValue)
                                .reduce(Roster::merge)
                                .filter(disk::hasLeft)
                                .isPresent());
        return trusted;
    }

    /** While a secret is being added, one copy with a tag rules out all that have none. */
    private Map<Disk, Roster> authentic(List<Disk> disks) {
        Map<Disk, Roster> tagged = new HashMap<>();
        Map<Disk, Roster> untagged = new HashMap<>();
        for (Disk disk : disks) {
            try {
                ObjectNode fields = CheckedJson.read(disk.rosterFile(), ObjectNode.class);
                String tag = secret.isSet() ? fields.path(TAG).asText() : "";
                fields.remove(TAG);
                Roster roster = Json.STORED.treeToValue(fields, Roster.class);
                if (roster.cluster().equals(disk.label().machine().cluster())
                        && keys(roster).keyOf(List.of(tag), fields.toString()).isPresent()) {
                    (tag.isEmpty() ? untagged : tagged).put(disk, roster);
                }
            } catch (IOException _) {
                // Missing or damaged.
            }
        }
        return tagged.isEmpty() ? untagged : tagged;
    }

    /** Replaces a disk's copy durably, unless it is up to date. */
    void write(Disk disk, Roster roster) throws IOException {
        ObjectNode fields = Json.MAPPER.valueToTree(roster);
        String text =
                CheckedJson.encode(
                        fields.put(TAG, keys(roster).tags(fields.toString()).getFirst()));
        if (!CheckedJson.has(disk.rosterFile(), text)) {
            DurableFiles.replace(disk.rosterFile(), text);
        }
    }

    private Authenticator keys(Roster roster) {
        return secret.authenticator(roster.cluster(), "roster");
    }
}
