package io.cyxcloud.kafka.broker.core;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Kafka's view of the log at one offset of its metadata. All numbers are broker ids.
 *
 * @param brokers the registered brokers by id
 * @param voters the members of the controller quorum
 */
public record LogState(Map<Integer, Broker> brokers, Set<Integer> voters, List<Topic> topics) {
    /**
     * A registered broker.
     *
     * @param live whether it may lead partitions: neither fenced nor shutting down
     * @param downMs how long it has not been live; 0 if it is
     */
    public record Broker(boolean live, long downMs) {}

    /** A topic with its {@code min.insync.replicas}. */
    public record Topic(String name, int minInSync, List<Partition> partitions) {}

    /**
     * A partition. During a reassignment, {@code replicas} includes both the old and the new ones.
     */
    public record Partition(
            int index,
            boolean hasLeader,
            Set<Integer> replicas,
            Set<Integer> inSync,
            Set<Integer> adding,
            Set<Integer> removing) {
        public boolean isReassigning() {
            return !adding.isEmpty() || !removing.isEmpty();
        }

        /** Returns the replicas from before the current reassignment. */
        public Set<Integer> original() {
            return without(replicas, adding);
        }

        /** Returns the replicas after the current reassignment. */
        public Set<Integer> destination() {
            return without(replicas, removing);
        }

        /** Returns the replicas except those that are still making their first copy. */
        public Set<Integer> established() {
            return without(replicas, without(adding, inSync));
        }
    }

    public LogState {
        brokers = Map.copyOf(brokers);
        voters = Set.copyOf(voters);
        topics = List.copyOf(topics);
    }

    public boolean isLive(int id) {
        Broker broker = brokers.get(id);
        return broker != null && broker.live();
    }

    /** Returns how long a broker has been down; the maximum if it is not registered. */
    public long downMs(int id) {
        Broker broker = brokers.get(id);
        return broker == null ? Long.MAX_VALUE : broker.downMs();
    }

    public Stream<Partition> partitions() {
        return topics.stream().flatMap(topic -> topic.partitions().stream());
    }

    public boolean holdsPartitions(int id) {
        return partitions().anyMatch(partition -> partition.replicas().contains(id));
    }

    /** Returns whether a broker is in sync for each of its partitions that has a leader. */
    public boolean isCaughtUp(int id) {
        return partitions()
                .filter(one -> one.hasLeader() && one.original().contains(id))
                .allMatch(one -> one.inSync().contains(id));
    }

    /** Returns whether a broker votes or holds a partition. */
    public boolean isInUse(int id) {
        return voters.contains(id) || holdsPartitions(id);
    }

    /** Returns the difference of two sets, sorted. */
    public static Set<Integer> without(Set<Integer> ids, Set<Integer> excluded) {
        Set<Integer> rest = new TreeSet<>(ids);
        rest.removeAll(excluded);
        return rest;
    }
}
