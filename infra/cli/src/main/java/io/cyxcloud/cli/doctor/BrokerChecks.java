package io.cyxcloud.cli.doctor;

import io.cyxcloud.cli.doctor.Diagnosis.Grade;
import io.cyxcloud.events.log.EventLog;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.object.ObjectCommand.IdleTick;
import io.cyxcloud.events.topic.RecordKeys;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.log.AdminFutures;
import io.cyxcloud.runtime.log.BrokerLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;

/**
 * Checks the brokers, the topics, that the log accepts writes, and that the brokers' clocks match
 * the local clock. It appends idle ticks, as metadata does. Blocking.
 */
public final class BrokerChecks {
    static final Duration CLOCK_SKEW_MAX = Duration.ofMillis(500);

    private static final String CLIENT_ID = "cyxcloud-doctor";
    private static final int REQUEST_TIMEOUT_MS = 5_000;
    private static final EventLog.Limits LIMITS =
            new EventLog.Limits(0, 1 << 20, Duration.ofSeconds(5), Duration.ofSeconds(10));

    private final CyxConfig.Kafka config;
    private final KafkaAccess kafka;

    public BrokerChecks(CyxConfig.Kafka config) {
        this.config = config;
        this.kafka = BrokerLink.access(config);
    }

    /**
     * Runs the checks. The first diagnosis is broker connectivity; if that fails, it is the only
     * one.
     */
    public List<Diagnosis> run() throws InterruptedException {
        List<Diagnosis> found = new ArrayList<>();
        try (Admin admin = admin()) {
            int brokers = AdminFutures.get(admin.describeCluster().nodes()).size();
            found.add(
                    Diagnosis.ok("brokers", brokers + " reachable at " + kafka.bootstrapServers()));
            found.addAll(encryption(kafka.properties()));
            List<Diagnosis> topics = TopicChecks.run(admin, config, brokers);
            found.addAll(topics);
            if (topics.stream().noneMatch(one -> one.grade() == Grade.PROBLEM)) {
                found.add(DurabilityCheck.run(admin));
                found.addAll(BrokerDiskCheck.run(config));
                found.add(clocks(admin));
            }
        } catch (LogUnavailableException | KafkaException e) {
            found.add(
                    Diagnosis.problem(
                            "brokers",
                            "no response from %s: %s"
                                    .formatted(kafka.bootstrapServers(), e.getMessage()),
                            "start a broker ('cyxcloud role broker', 'cyxcloud server'), or correct kafka.bootstrapServers and tls.* (for an external Kafka, security.protocol in kafka.properties)"));
        }
        return found;
    }

    /** Warns if the client properties select a protocol without TLS. */
    static List<Diagnosis> encryption(Map<String, String> properties) {
        String protocol =
                properties.getOrDefault("security.protocol", "SSL").toUpperCase(Locale.ROOT);
        return protocol.endsWith("PLAINTEXT")
                ? List.of(
                        Diagnosis.warning(
                                "brokers",
                                "the connection uses %s: anyone on the network can read and forge the log"
                                        .formatted(protocol),
                                "use a listener with TLS, and set security.protocol to SSL or SASL_SSL in kafka.properties"))
                : List.of();
    }

    private Admin admin() {
        return Admin.create(
                kafka.with(
                        Map.of(
                                "client.id",
                                CLIENT_ID,
                                "request.timeout.ms",
                                REQUEST_TIMEOUT_MS,
                                "default.api.timeout.ms",
                                REQUEST_TIMEOUT_MS)));
    }

    /**
     * Appends one command per partition leader, because each leader timestamps records with its own
     * clock.
     */
    private Diagnosis clocks(Admin admin) throws InterruptedException {
        String topic = Topics.OBJECT_COMMANDS.name();
        Map<Integer, Integer> partitionByLeader = new TreeMap<>();
        for (TopicDescription commands :
                AdminFutures.get(admin.describeTopics(List.of(topic)).allTopicNames()).values()) {
            commands.partitions()
                    .forEach(one ->
                            partitionByLeader.putIfAbsent(one.leader().id(), one.partition()));
        }
        try (EventLog log = new EventLog(kafka, CLIENT_ID, LIMITS)) {
            long skewMs = 0;
            for (int partition : partitionByLeader.values()) {
                skewMs = Math.max(skewMs, skewMs(log, partition));
            }
            return clocks(skewMs);
        } catch (ExecutionException | LogUnavailableException e) {
            return Diagnosis.problem(
                    "log",
                    "cannot append records: " + e.getMessage(),
                    "check that enough brokers are up (min.insync.replicas) and have free disk"
                            + " space");
        }
    }

    private static long skewMs(EventLog log, int partition)
            throws InterruptedException, ExecutionException {
        IdleTick command = new IdleTick(new CommandId(UUID.randomUUID()));
        long beforeMs = System.currentTimeMillis();
        LogPosition at =
                log.append(Topics.OBJECT_COMMANDS, partition, RecordKeys.ofText("time"), command)
                        .get();
        long afterMs = System.currentTimeMillis();
        long stampedMs = log.times().find(Topics.OBJECT_COMMANDS, at).orElse(afterMs);
        return distanceOutside(beforeMs, stampedMs, afterMs);
    }

    /** Returns how far a timestamp lies outside an interval, in ms. */
    static long distanceOutside(long beforeMs, long stampedMs, long afterMs) {
        return Math.max(0, Math.max(beforeMs - stampedMs, stampedMs - afterMs));
    }

    static Diagnosis clocks(long skewMs) {
        return skewMs <= CLOCK_SKEW_MAX.toMillis()
                ? Diagnosis.ok(
                        "clocks",
                        "the log accepts records, and the brokers' clocks match this machine's")
                : Diagnosis.warning(
                        "clocks",
                        "the brokers' clocks differ from this machine's by %,d ms"
                                .formatted(skewMs),
                        "synchronize the clocks of all machines (chrony, systemd-timesyncd): leases"
                                + " and history depend on them");
    }
}
