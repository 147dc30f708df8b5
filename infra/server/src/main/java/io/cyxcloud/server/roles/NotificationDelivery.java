package io.cyxcloud.server.roles;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.jobs.engine.PollLoop;
import io.cyxcloud.jobs.notification.AllTargets;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.s3.notification.NotificationService;
import io.cyxcloud.s3.notification.TargetMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Starts a worker's delivery of S3 event notifications. */
final class NotificationDelivery {
    private static final Duration POLL = Duration.ofSeconds(2);

    private NotificationDelivery() {}

    static void start(AdminCluster cluster, CloseableStack parts)
            throws IOException, InterruptedException {
        AllTargets targets = cluster.notificationTargets();
        HealthChecks health = cluster.context().healthChecks();
        var messages = new TargetMessages(cluster.metadata(), cluster.config().gateway().region());
        var service =
                parts.add(
                        new NotificationService(
                                targets::find, cluster.context().history(), messages));
        parts.add(
                new PollLoop(
                        "notification targets",
                        () -> {
                            Map<String, AllTargets.Entry> all = targets.list();
                            all.forEach((name, entry) ->
                                    health.setWarning(overridden(name), entry.overrides()));
                            service.serve(all.keySet());
                            return POLL;
                        }));
    }

    private static String overridden(String name) {
        return "the stored notification target %s overrides the one in its settings or environment. Remove one of the two"
                .formatted(name);
    }
}
