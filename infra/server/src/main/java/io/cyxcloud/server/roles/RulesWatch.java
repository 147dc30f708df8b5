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
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a process notice a finalization. It runs only while an upgrade is pending. */
public final class RulesWatch {
    private static final Logger LOG = LoggerFactory.getLogger(RulesWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Durably records the versions that the log needs. */
    public interface Store {
        void save(RulesRange needed) throws IOException;
    }

    private RulesWatch() {}

    /** Watches on a thread of its own, until the result is closed. */
    public static AutoCloseable start(KafkaAccess kafka, Store store) throws IOException {
        store.save(RulesInEffect.cluster());
        if (RulesInEffect.cluster().oldest() == RulesRange.SUPPORTED.newest()) {
            return () -> {};
        }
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
            for (int oldest = 0; oldest < RulesRange.SUPPORTED.newest(); ) {
                Thread.sleep(INTERVAL);
                try {
                    RulesRange needed = new ClusterRules(admin).read();
                    store.save(needed);
                    ClusterRules.adopt(needed);
                    oldest = needed.oldest();
                } catch (IOException
                        | LogUnavailableException
                        | KafkaException
                        | OperatorException e) {
                    LOG.debug("cannot adopt the cluster's rules version", e);
                }
            }
        } catch (InterruptedException _) {
            LOG.debug("stopped before the finalization");
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
