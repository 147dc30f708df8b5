package io.cyxcloud.cli.doctor;

import io.cyxcloud.cli.doctor.Diagnosis.Grade;
import io.cyxcloud.events.value.Plural;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;

/** Checks how many brokers really hold a topic's records. Pure. */
final class ReplicaChecks {
    private static final String SUBJECT = "replicas";

    private ReplicaChecks() {}

    /**
     * Checks one topic.
     *
     * @param expectedCount the number of replicas that each partition should have
     */
    static List<Diagnosis> of(TopicDescription topic, Config config, int expectedCount) {
        ConfigEntry setting = config.get("min.insync.replicas");
        int inSyncMin =
                setting == null || setting.value() == null ? 1 : Integer.parseInt(setting.value());
        List<Diagnosis> found = new ArrayList<>();
        int replicaCount =
                topic.partitions().stream().mapToInt(p -> p.replicas().size()).min().orElse(0);
        if (replicaCount < Math.max(expectedCount, inSyncMin)) {
            found.add(tooFew(topic.name(), replicaCount, expectedCount, inSyncMin));
        }
        for (TopicPartitionInfo partition : topic.partitions()) {
            String name = topic.name() + "-" + partition.partition();
            int count = partition.replicas().size();
            if (partition.leader() == null || partition.leader().isEmpty()) {
                found.add(
                        Diagnosis.problem(
                                SUBJECT,
                                name + " has no leader",
                                "start the brokers that are down"));
            } else if (partition.isr().size() < count) {
                boolean rejectsWrites = partition.isr().size() < Math.min(inSyncMin, count);
                found.add(
                        new Diagnosis(
                                rejectsWrites ? Grade.PROBLEM : Grade.WARNING,
                                SUBJECT,
                                "%s has %d of %s in sync%s"
                                        .formatted(
                                                name,
                                                partition.isr().size(),
                                                Plural.of(count, "replica"),
                                                rejectsWrites ? ", and rejects writes" : ""),
                                "start the brokers that are down, or wait until they have caught up"));
            }
        }
        ConfigEntry unclean = config.get("unclean.leader.election.enable");
        if (replicaCount > 1 && unclean != null && "true".equals(unclean.value())) {
            found.add(
                    Diagnosis.problem(
                            SUBJECT,
                            topic.name() + " can elect a leader that lacks acknowledged records",
                            "kafka-configs.sh --alter --topic %s --add-config %s=false"
                                    .formatted(topic.name(), unclean.name())));
        }
        return found;
    }

    /** Kafka caps {@code min.insync.replicas} at the replica count, so it reports no error. */
    private static Diagnosis tooFew(String topic, int count, int expectedCount, int inSyncMin) {
        String finding =
                "%s has %d of %s"
                        .formatted(
                                topic,
                                count,
                                Plural.of(Math.max(expectedCount, inSyncMin), "replica"));
        String advice = "add replicas with kafka-reassign-partitions.sh";
        return count < inSyncMin
                ? Diagnosis.problem(
                        SUBJECT,
                        finding + ", so min.insync.replicas=%d has no effect".formatted(inSyncMin),
                        advice)
                : Diagnosis.warning(
                        SUBJECT, finding, advice + ", or correct kafka.replicationFactor");
    }
}
