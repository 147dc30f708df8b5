package io.cyxcloud.server.roles;

import io.cyxcloud.admin.api.AdminCluster;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.jobs.engine.PollLoop;
import io.cyxcloud.jobs.notification.ConfiguredTargets;
import io.cyxcloud.jobs.notification.ManagedTargets;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.notification.NotificationService;
import io.cyxcloud.s3.notification.TargetAddress;
import io.cyxcloud.s3.notification.TargetMessages;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Starts the delivery of S3 event notifications. */
final class NotificationsRole {
    private static final Duration POLL = Duration.ofSeconds(2);

    private NotificationsRole() {}

    static AutoCloseable start(CyxConfig config, ProcessContext context) {
        Map<String, TargetAddress> targets = ConfiguredTargets.of(config);
        if (targets.isEmpty()) {
            throw new OperatorException("notifications.targets is empty: expected NAME=ADDRESS");
        }
        CloseableStack parts = new CloseableStack();
        parts.add(
                        new NotificationService(
                                name -> Optional.ofNullable(targets.get(name)),
                                context.history(),
                                new TargetMessages(
                                        context.metadata(config), config.gateway().region())))
                .serve(targets.keySet());
        parts.add(
                context.healthChecks().register(RoleKind.NOTIFICATIONS.command(), Optional::empty));
        return parts;
    }

    /** Starts the delivery to managed targets. It needs the keys, so workers do it. */
    static void startManaged(AdminCluster cluster, CloseableStack parts)
            throws IOException, InterruptedException {
        var managed = new ManagedTargets(new JobStore(cluster.metadata()), cluster.jobSecrets());
        Set<String> configured = ConfiguredTargets.of(cluster.config()).keySet();
        var service =
                parts.add(
                        new NotificationService(
                                managed::find,
                                cluster.context().history(),
                                new TargetMessages(
                                        cluster.metadata(), cluster.config().gateway().region())));
        parts.add(
                new PollLoop(
                        "notification targets",
                        () -> {
                            Set<String> names = new HashSet<>(managed.list().keySet());
                            // A machine without this setting accepts such a target.
                            for (String name : configured) {
                                if (names.remove(name)) {
                                    cluster.context().healthChecks().warn(hidden(name));
                                }
                            }
                            service.serve(names);
                            return POLL;
                        }));
    }

    private static String hidden(String name) {
        return "this machine's settings hide the stored notification target %s. Remove one of the two, and restart"
                .formatted(name);
    }
}
