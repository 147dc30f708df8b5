package io.cyxcloud.placement.row;

import java.util.ArrayList;
import java.util.List;

/**
 * The outcomes of the most recent admin commands. A retry receives the stored outcome.
 *
 * @param outcomes the outcomes, oldest first; at most 100
 */
public record AdminOutcomesRow(List<AdminCommandOutcome> outcomes) {
    public static final AdminOutcomesRow NONE = new AdminOutcomesRow(List.of());

    /** Admin commands are issued by hand, so few are needed. Each outcome takes about 60 bytes. */
    public static final int OUTCOMES_MAX = 100;

    public AdminOutcomesRow {
        outcomes = List.copyOf(outcomes);
    }

    /** Returns a copy with the outcome appended, evicting the oldest if the row is full. */
    public AdminOutcomesRow with(AdminCommandOutcome outcome) {
        List<AdminCommandOutcome> updated = new ArrayList<>(outcomes);
        updated.add(outcome);
        return new AdminOutcomesRow(
                updated.subList(Math.max(0, updated.size() - OUTCOMES_MAX), updated.size()));
    }
}
