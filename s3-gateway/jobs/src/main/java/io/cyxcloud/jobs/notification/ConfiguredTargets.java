package io.cyxcloud.jobs.notification;

import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.notification.TargetAddress;
import java.util.Map;

/** The notification targets in a process's settings and environment. Thread-safe. */
public final class ConfiguredTargets {
    private ConfiguredTargets() {}

    /** Returns the targets by name. Throws {@link OperatorException} if one is invalid. */
    public static Map<String, TargetAddress> of(CyxConfig config) {
        Map<String, TargetAddress> targets = MinioWebhooks.read(System.getenv(), _ -> {});
        config.notifications()
                .targets()
                .forEach((name, address) -> {
                    String key = "notifications.targets." + name;
                    if (targets.put(name, parse(key, name, address, "")) != null) {
                        throw new OperatorException(
                                key + " is also defined by MINIO_NOTIFY_WEBHOOK_*; remove one");
                    }
                });
        return targets;
    }

    static TargetAddress parse(String origin, String name, String address, String authToken) {
        try {
            return TargetAddress.parse(name, address, authToken);
        } catch (IllegalArgumentException e) {
            throw new OperatorException(origin + ": " + e.getMessage(), e);
        }
    }
}
