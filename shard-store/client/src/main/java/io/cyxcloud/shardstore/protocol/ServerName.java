package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.DiskId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The SNI names (RFC 6066) that a client sends in clear text so that a relay can route the
 * connection. They are never resolved or trusted; only the certificate identifies a peer.
 */
public final class ServerName {
    /** Addresses the relay itself rather than one of its disks. */
    public static final String RELAY = "relay.cyxcloud.internal";

    private static final String DISK_SUFFIX = ".disk.cyxcloud.internal";

    private ServerName() {}

    public static String of(DiskId disk) {
        return disk.value() + DISK_SUFFIX;
    }

    /** Returns the disk that a name addresses, if any. */
    public static Optional<DiskId> disk(@Nullable String name) {
        if (name == null || !name.endsWith(DISK_SUFFIX)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new DiskId(name.substring(0, name.length() - DISK_SUFFIX.length())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
