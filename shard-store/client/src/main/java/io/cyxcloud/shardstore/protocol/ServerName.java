package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.NodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The SNI names (RFC 6066) that a client sends in clear text so that a relay can route the
 * connection. They are never resolved or trusted; only the certificate identifies a peer.
 */
public final class ServerName {
    /** Addresses the relay itself rather than one of its nodes. */
    public static final String RELAY = "relay.cyxcloud.internal";

    private static final String NODE_SUFFIX = ".node.cyxcloud.internal";

    private ServerName() {}

    public static String of(NodeId node) {
        return node.value() + NODE_SUFFIX;
    }

    /** Returns the node that a name addresses, if any. */
    public static Optional<NodeId> node(@Nullable String name) {
        if (name == null || !name.endsWith(NODE_SUFFIX)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new NodeId(name.substring(0, name.length() - NODE_SUFFIX.length())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
