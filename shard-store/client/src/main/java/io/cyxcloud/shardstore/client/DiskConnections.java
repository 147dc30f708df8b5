package io.cyxcloud.shardstore.client;

import io.cyxcloud.events.value.DiskEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The connections to one disk, used round-robin. A retired connection is replaced, but still serves
 * the uploads that began on it. Thread-safe.
 */
final class DiskConnections {
    private final DiskEndpoint endpoint;
    private final Supplier<DiskConnection> factory;
    private final DiskConnection[] members;
    private final List<DiskConnection> retired = new ArrayList<>();
    private int cursor;
    private boolean closed;

    DiskConnections(DiskEndpoint endpoint, int count, Supplier<DiskConnection> factory) {
        this.endpoint = endpoint;
        this.factory = factory;
        members = new DiskConnection[count];
        for (int index = 0; index < count; index++) {
            members[index] = factory.get();
        }
    }

    DiskEndpoint endpoint() {
        return endpoint;
    }

    synchronized DiskConnection next() {
        cursor = (cursor + 1) % members.length;
        if (members[cursor].isRetired() && !closed) {
            retired.removeIf(DiskConnection::isUnused);
            retired.add(members[cursor]);
            members[cursor] = factory.get();
        }
        return members[cursor];
    }

    synchronized void close() {
        closed = true;
        retired.forEach(DiskConnection::close);
        for (DiskConnection member : members) {
            member.close();
        }
    }
}
