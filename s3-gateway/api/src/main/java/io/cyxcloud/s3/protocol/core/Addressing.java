package io.cyxcloud.s3.protocol.core;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the bucket and key of a path-style or virtual-hosted-style request.
 *
 * @param baseDomains this endpoint's domains; {@code bucket.<base>} is the virtual-hosted style
 * @param websiteDomains domains under which buckets are served as websites: {@code bucket.<name>}
 */
public record Addressing(List<String> baseDomains, List<String> websiteDomains) {
    /**
     * The target of a request. A null bucket means the service, and a null key means the bucket.
     */
    public record Resource(@Nullable String bucket, @Nullable String key) {}

    public Addressing {
        baseDomains = longestFirst(baseDomains);
        websiteDomains = longestFirst(websiteDomains);
    }

    private static List<String> longestFirst(List<String> domains) {
        return domains.stream()
                .map(domain -> domain.toLowerCase(Locale.ROOT))
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    /** Returns the bucket whose website this host serves, or null if it is not a website host. */
    public @Nullable String website(@Nullable String host) {
        return bucket(host, websiteDomains);
    }

    /**
     * Returns the resource that a request addresses.
     *
     * @param path the decoded path
     */
    public Resource resolve(@Nullable String host, String path) {
        String rest = path.startsWith("/") ? path.substring(1) : path;
        String bucket = bucket(host, baseDomains);
        if (bucket != null) {
            return new Resource(bucket, rest.isEmpty() ? null : rest);
        }
        int slash = rest.indexOf('/');
        if (slash < 0) {
            return new Resource(rest.isEmpty() ? null : rest, null);
        }
        String key = rest.substring(slash + 1);
        return new Resource(rest.substring(0, slash), key.isEmpty() ? null : key);
    }

    private static @Nullable String bucket(@Nullable String host, List<String> domains) {
        String name = withoutPort(host == null ? "" : host).toLowerCase(Locale.ROOT);
        if (domains.contains(name)) {
            return null;
        }
        for (String base : domains) {
            if (name.endsWith("." + base)) {
                return name.substring(0, name.length() - base.length() - 1);
            }
        }
        return null;
    }

    private static String withoutPort(String host) {
        int colon = host.lastIndexOf(':');
        return colon < 0 || host.endsWith("]") ? host : host.substring(0, colon);
    }
}
