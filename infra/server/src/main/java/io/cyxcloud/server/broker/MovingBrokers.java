package io.cyxcloud.server.broker;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The clusters whose brokers change while this process runs. A role's configuration lists the
 * brokers at its start, and a drain can remove all of those. Thread-safe.
 */
public final class MovingBrokers {
    private static final Map<String, Supplier<String>> BY_DOMAIN = new ConcurrentHashMap<>();

    private MovingBrokers() {}

    /**
     * Replaces every configured list of brokers in a DNS domain with the current one.
     *
     * @param current returns comma-separated host:port pairs without blocking
     */
    public static void follow(String domain, Supplier<String> current) {
        BY_DOMAIN.put(domain, current);
    }

    static Supplier<String> of(String configured) {
        return BY_DOMAIN.entrySet().stream()
                .filter(cluster -> configured.contains(cluster.getKey() + ":"))
                .map(Map.Entry::getValue)
                .findAny()
                .orElse(() -> configured);
    }
}
