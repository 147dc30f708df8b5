package io.cyxcloud.machine.core;

import static java.util.Objects.requireNonNull;

import java.util.UUID;

/**
 * Identifies a machine for as long as it exists.
 *
 * @param number unique in the cluster and never reused; starts at 1
 * @param id random, chosen by the machine before it has a number
 */
public record MachineIdentity(UUID cluster, int number, UUID id) {
    public MachineIdentity {
        requireNonNull(cluster, "cluster");
        requireNonNull(id, "id");
        if (number < 1) {
            throw new IllegalArgumentException("machine numbers start at 1");
        }
    }

    /** Returns the machine's name, as in {@code m1}. */
    public String name() {
        return "m" + number;
    }
}
