package io.cyxcloud.placement.row;

import io.cyxcloud.events.object.ObjectCommand.ProposeSettings;
import io.cyxcloud.events.value.FoldSettings;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings that the metadata instances have proposed to an object partition.
 *
 * @param proposals the latest proposal of each instance, by query endpoint
 */
public record ProposalsRow(Map<String, FoldSettings> proposals) {
    public static final ProposalsRow EMPTY = new ProposalsRow(Map.of());

    /** Bounds the row at about 100 KB. */
    private static final int INSTANCES_MAX = 1_024;

    public ProposalsRow {
        proposals = Collections.unmodifiableMap(new TreeMap<>(proposals));
    }

    /** Returns the settings in effect; empty before the first proposal. */
    public Optional<FoldSettings> settings() {
        return proposals.values().stream().reduce(FoldSettings::merge);
    }

    /** Applies a proposal. One that does not fit is merged under a name that no instance has. */
    public ProposalsRow apply(ProposeSettings command) {
        Map<String, FoldSettings> next = new TreeMap<>(proposals);
        command.departed().forEach(next::remove);
        next.remove(command.instance());
        next.merge(
                next.size() < INSTANCES_MAX ? command.instance() : "others",
                command.settings(),
                FoldSettings::merge);
        return new ProposalsRow(next);
    }
}
