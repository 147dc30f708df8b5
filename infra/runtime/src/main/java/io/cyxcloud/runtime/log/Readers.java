package io.cyxcloud.runtime.log;

import io.cyxcloud.events.codec.Announcement;
import io.cyxcloud.events.log.ConsumerLoop;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * The running processes that only read the log. They cannot append an {@link Announcement}, so each
 * joins one consumer group, with its name, a bar and the announcement as its client id. This form
 * must never change. Thread-safe.
 */
public final class Readers {
    private static final String GROUP = "cyx-readers";

    private Readers() {}

    /** Keeps this process in the group until the result is closed. */
    public static ConsumerLoop join(KafkaAccess kafka, String role) {
        String process = ManagementFactory.getRuntimeMXBean().getName();
        String id = role + " " + process + "|" + Announcement.ofThisProcess().text();
        var settings = Map.of("client.id", id, "auto.offset.reset", "latest");
        return new ConsumerLoop(
                "readers",
                List.of(Topics.SCHEMAS),
                () -> kafka.groupConsumer(GROUP, settings),
                _ -> _ -> {});
    }

    /** Returns the members by name. Blocking; throws {@link LogUnavailableException}. */
    public static Map<String, Announcement> list(Admin admin) throws InterruptedException {
        String group = TopicPrefix.add(GROUP);
        Map<String, Announcement> readers = new TreeMap<>();
        try {
            for (var found :
                    AdminFutures.get(admin.describeConsumerGroups(List.of(group)).all()).values()) {
                for (var member : found.members()) {
                    String[] id = member.clientId().split("\\|", 2);
                    Announcement.parse(id[id.length - 1])
                            .ifPresent(software -> readers.put(id[0], software));
                }
            }
        } catch (LogUnavailableException e) {
            if (!(e.getCause() instanceof ExecutionException failed
                    && failed.getCause() instanceof GroupIdNotFoundException)) {
                throw e;
            }
        }
        return readers;
    }
}
