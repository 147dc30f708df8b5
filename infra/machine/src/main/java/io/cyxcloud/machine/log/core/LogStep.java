package io.cyxcloud.machine.log.core;

import java.util.List;

/** One change to Kafka's metadata. */
public sealed interface LogStep {
    /** Sets a topic's {@code min.insync.replicas}. */
    record SetMinInSync(String topic, int count) implements LogStep {}

    /** Moves a partition. The first replica is the preferred leader. */
    record Reassign(String topic, int partition, List<Integer> replicas) implements LogStep {}

    /** Returns a partition to the replicas that it had before its reassignment. */
    record CancelReassignment(String topic, int partition) implements LogStep {}

    /** Adds a controller to the quorum. */
    record AddVoter(int id) implements LogStep {}

    /** Removes a controller from the quorum. */
    record RemoveVoter(int id) implements LogStep {}

    /** Removes the registration of a broker that is down and unused. */
    record Unregister(int id) implements LogStep {}
}
