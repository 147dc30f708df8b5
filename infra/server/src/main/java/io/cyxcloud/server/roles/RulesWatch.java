package io.cyxcloud.server.roles;

import io.cyxcloud.events.codec.RulesInEffect;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.ClusterRules;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a process notice a finalization. */
public final class RulesWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RulesWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(4);

    /** Durably records the versions that the log needs. */
    public interface Store {
        void save(RulesRange needed) throws IOException;
    }

    private RulesWatch() {}

    /** Watches for a server with a pending upgrade. The roster stops an outdated one. */
    public static AutoCloseable start(KafkaAccess kafka, Store store) throws IOException {
        store.save(RulesInEffect.cluster());
        return RulesInEffect.cluster().oldest() == RulesRange.SUPPORTED.newest()
                ? () -> {}
                : watch(kafka, store);
    }

    /** Watches for a separate role, which a finalization can miss while it is cut off. */
    static AutoCloseable guard(KafkaAccess kafka, Consumer<String> onOutdated) {
        return watch(
                kafka,
                needed ->
                        RulesRange.SUPPORTED.refusal("the cluster", needed).ifPresent(onOutdated));
    }

    private static AutoCloseable watch(KafkaAccess kafka, Store store) {
        Thread thread =
                Thread.ofPlatform().daemon().name("rules-watch").start(() -> run(kafka, store));
        return () -> {
            thread.interrupt();
            thread.join(INTERVAL);
        };
    }

    private static void run(KafkaAccess kafka, Store store) {
        Admin admin =
                Admin.create(kafka.withShortTimeout().with(Map.of("client.id", "cyxcloud-rules")));
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                try {
                    // A broker's list of topics may be outdated.
                    RulesRange needed = new ClusterRules(admin).read().max(RulesInEffect.cluster());
                    store.save(needed);
                    ClusterRules.adopt(needed);
                } catch (IOException
                        | LogUnavailableException
                        | KafkaException
                        | OperatorException e) {
                    LOG.debug("cannot adopt the cluster's rules version", e);
                }
            }
        } catch (InterruptedException _) {
            LOG.debug("stopped watching the rules version");
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
