package io.cyxcloud.jobs.notification;

import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.s3.notification.TargetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the variables {@code MINIO_NOTIFY_WEBHOOK_{ENABLE,ENDPOINT,AUTH_TOKEN}[_NAME]}.
 * Thread-safe.
 */
public final class MinioWebhooks {
    private static final String PREFIX = "MINIO_NOTIFY_WEBHOOK_";
    private static final Pattern VARIABLE =
            Pattern.compile(PREFIX + "(?:ENABLE|ENDPOINT|AUTH_TOKEN)(_.+|)");

    private MinioWebhooks() {}

    /**
     * Returns the enabled targets by name. As in MinIO's ARNs, the one without a name is {@code _}.
     *
     * @param warnings receives a text for each target that is neither enabled nor disabled
     * @throws OperatorException if a value is invalid
     */
    public static Map<String, TargetAddress> read(
            Map<String, String> environment, Consumer<String> warnings) {
        Map<String, TargetAddress> targets = new TreeMap<>();
        List<String> suffixes =
                environment.keySet().stream()
                        .map(VARIABLE::matcher)
                        .filter(Matcher::matches)
                        .map(variable -> variable.group(1))
                        .distinct()
                        .toList();
        for (String suffix : suffixes) {
            String name = suffix.isEmpty() ? "_" : suffix.substring(1);
            String enable = PREFIX + "ENABLE" + suffix;
            String endpoint = PREFIX + "ENDPOINT" + suffix;
            String token = environment.getOrDefault(PREFIX + "AUTH_TOKEN" + suffix, "");
            switch (environment.getOrDefault(enable, "").toLowerCase(Locale.ROOT)) {
                case "on", "true", "t", "1", "enabled" ->
                        targets.put(
                                name,
                                ConfiguredTargets.parse(
                                        endpoint,
                                        name,
                                        environment.getOrDefault(endpoint, ""),
                                        token));
                case "off", "false", "f", "0", "disabled" -> {}
                case "" ->
                        warnings.accept(
                                "the webhook %s is unused; set %s=on".formatted(name, enable));
                default -> throw new OperatorException(enable + ": expected on or off");
            }
        }
        return targets;
    }
}
