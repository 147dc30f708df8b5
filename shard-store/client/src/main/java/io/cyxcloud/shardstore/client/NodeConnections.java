package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.NodeEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The connections to one node, used round-robin. A retired connection is replaced, but still serves
 * the uploads that began on it. Thread-safe.
 */
final class NodeConnections {
    private final NodeEndpoint endpoint;
    private final Supplier<NodeConnection> factory;
    private final NodeConnection[] members;
    private final List<NodeConnection> retired = new ArrayList<>();
    private int cursor;
    private boolean closed;

    NodeConnections(NodeEndpoint endpoint, int count, Supplier<NodeConnection> factory) {
        this.endpoint = endpoint;
        this.factory = factory;
        members = new NodeConnection[count];
        for (int index = 0; index < count; index++) {
            members[index] = factory.get();
        }
    }

    NodeEndpoint endpoint() {
        return endpoint;
    }

    synchronized NodeConnection next() {
        cursor = (cursor + 1) % members.length;
        if (members[cursor].isRetired() && !closed) {
            retired.removeIf(NodeConnection::isUnused);
            retired.add(members[cursor]);
            members[cursor] = factory.get();
        }
        return members[cursor];
    }

    synchronized void close() {
        closed = true;
        retired.forEach(NodeConnection::close);
        for (NodeConnection member : members) {
            member.close();
        }
    }
}
