package io.cyxcloud.shardstore.protocol;

import io.cyxcloud.events.value.NodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The SNI names (RFC 6066) that a client sends in clear text so that a relay can route the connection. They are never resolved or trusted; only the certificate identifies a peer.
 */
public final class ServerName {
    /**
 * Addresses the relay itself rather than one of its nodes.
 */
    public static final String RELAY = "relay.cyxcloud.internal";

    private static final String OF_NODES = ".node.cyxcloud.internal";

    private ServerName() {}

    public static String of(NodeId node) {
        return node.value() + OF_NODES;
    }

    /**
 * Returns the node that a name addresses, if any.
 */
    public static Optional<NodeId> node(@Nullable String name) {
        if (name == null || !name.endsWith(OF_NODES)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new NodeId(name.substring(0, name.length() - OF_NODES.length())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
