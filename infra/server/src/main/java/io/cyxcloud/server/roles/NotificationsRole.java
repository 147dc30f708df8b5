package io.cyxcloud.server.roles;

import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.notification.NotificationService;
import io.cyxcloud.s3.notification.TargetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Starts the delivery of S3 event notifications. */
final class NotificationsRole {
    private NotificationsRole() {}

    static AutoCloseable start(CyxConfig config, ProcessContext context) {
        Map<String, TargetAddress> targets = targets(config.notifications());
        if (targets.isEmpty()) {
            throw new OperatorException("notifications.targets is empty: expected NAME=ADDRESS");
        }
        CloseableStack parts = new CloseableStack();
        parts.add(NotificationService.start(targets, context.history(), config.gateway().region()));
        parts.add(
                context.healthChecks().register(RoleKind.NOTIFICATIONS.command(), Optional::empty));
        return parts;
    }

    /** Parses the targets that bucket notification configurations may refer to. */
    static Map<String, TargetAddress> targets(CyxConfig.Notifications config) {
        Map<String, TargetAddress> targets = new TreeMap<>();
        config.targets()
                .forEach((name, address) -> {
                    if (!name.matches("[a-zA-Z0-9_-]{1,80}")) {
                        throw new OperatorException(
                                "notifications.targets: invalid name '%s': expected up to 80 letters, digits, hyphens and underscores"
                                        .formatted(name));
                    }
                    try {
                        targets.put(name, TargetAddress.parse(address));
                    } catch (IllegalArgumentException e) {
                        throw new OperatorException(
                                "notifications.targets." + name + ": " + e.getMessage(), e);
                    }
                });
        return targets;
    }
}
