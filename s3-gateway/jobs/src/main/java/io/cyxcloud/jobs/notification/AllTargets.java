package io.cyxcloud.jobs.notification;

import io.cyxcloud.s3.notification.TargetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The notification targets as one process sees them. A stored target overrides a configured one of
 * the same name, because the machine that stored it cannot know the settings of the others.
 * Blocking and thread-safe; fails as {@link ManagedTargets} does.
 */
public record AllTargets(ManagedTargets stored, Map<String, TargetAddress> configured) {
    /**
     * A target in effect.
     *
     * @param destination the part of its address that is not secret
     * @param overrides whether it is stored, and this process also has one in its settings
     */
    public record Entry(String destination, boolean isStored, boolean overrides) {}

    /** Returns the targets, sorted by name. */
    public Map<String, Entry> list() {
        Map<String, Entry> all = new TreeMap<>();
        configured.forEach(
                (name, address) -> all.put(name, new Entry(address.toString(), false, false)));
        stored.list()
                .forEach((name, destination) ->
                        all.put(name, new Entry(destination, true, configured.containsKey(name))));
        return all;
    }

    public Optional<TargetAddress> find(String name) {
        return stored.find(name).or(() -> Optional.ofNullable(configured.get(name)));
    }
}
