package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.peer.PeerCall.PortQuery;
import io.cyxcloud.machine.peer.core.Connectivity;
import io.cyxcloud.runtime.process.SocketDeadlines;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * Tests whether new connections reach another machine's roles. That machine's kernel responds, so
 * the result does not depend on its load, or on whether the roles run. For one thread.
 */
final class PortProbe {
    /** A query costs a TLS handshake, and a role may stay stopped for long. */
    private static final int REFUSALS_PER_QUERY = 10;

    private static final Duration OPEN_TIME = Duration.ofSeconds(1);

    private enum Outcome {
        ACCEPTED,
        REFUSED,
        DROPPED
    }

    private final BiPredicate<MachineEntry, PortQuery> listens;
    private final Map<Integer, Long> refusalCounts = new HashMap<>();
    private final Set<Integer> rejected = new HashSet<>();
    private int turn;

    /** Takes the call that tells a stopped role from a firewall, which both refuse connections. */
    PortProbe(BiPredicate<MachineEntry, PortQuery> listens) {
        this.listens = listens;
    }

    static boolean accepts(InetSocketAddress address) {
        return connect(address) == Outcome.ACCEPTED;
    }

    /** Stands in for a stopped role, so that others can test its port. Returns whether it does. */
    static boolean openBriefly(InetSocketAddress address) {
        try {
            ServerSocket socket = new ServerSocket(address.getPort(), 0, address.getAddress());
            CompletableFuture.delayedExecutor(
                            OPEN_TIME.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> SocketDeadlines.closeQuietly(socket));
            return true;
        } catch (IOException e) {
            return accepts(address);
        }
    }

    /**
     * Returns the first blocked port. Each call tests metadata, the log and one disk. Disks take
     * turns while nothing is blocked. Blocking.
     */
    OptionalInt findBlocked(MachineEntry machine) {
        PortBlock block = machine.ports();
        List<DiskEntry> disks =
                machine.memberDisks().stream()
                        .filter(one -> one.state() != DiskState.FAILED)
                        .toList();
        List<Integer> ports = new ArrayList<>(List.of(block.metadata()));
        for (DiskEntry disk : disks) {
            if (disk.logSlot() != DiskEntry.NO_LOG_SLOT) {
                ports.add(block.logInternal(disk.logSlot()));
                ports.add(block.logController(disk.logSlot()));
            }
        }
        List<DiskEntry> nodes = disks.stream().filter(one -> !one.metadataOnly()).toList();
        if (!nodes.isEmpty()) {
            ports.add(block.disk(nodes.get(Math.floorMod(turn, nodes.size())).number()));
        }
        for (int port : ports) {
            if (isBlocked(machine, port)) {
                return OptionalInt.of(port);
            }
        }
        turn++;
        return OptionalInt.empty();
    }

    private boolean isBlocked(MachineEntry machine, int port) {
        InetSocketAddress address = new InetSocketAddress(machine.address(), port);
        Outcome outcome = connect(address);
        boolean wasRejected = rejected.remove(port);
        if (outcome != Outcome.REFUSED) {
            refusalCounts.remove(port);
            return outcome == Outcome.DROPPED;
        }
        boolean isDue = refusalCounts.merge(port, 1L, Long::sum) % REFUSALS_PER_QUERY == 1;
        if ((wasRejected || isDue)
                && listens.test(machine, new PortQuery(port, wasRejected))
                && !accepts(address)) {
            rejected.add(port);
        }
        return rejected.contains(port);
    }

    private static Outcome connect(InetSocketAddress address) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, Math.toIntExact(Connectivity.TICK_MS));
            return Outcome.ACCEPTED;
        } catch (SocketTimeoutException | NoRouteToHostException e) {
            return Outcome.DROPPED;
        } catch (IOException e) {
            return Outcome.REFUSED;
        }
    }
}
