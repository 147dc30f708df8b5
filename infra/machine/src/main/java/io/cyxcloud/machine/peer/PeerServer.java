package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.peer.PeerCall.Caller;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.SocketDeadlines;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the peer API, with a platform thread for each connection (see {@link PeerProbes}).
 * Thread-safe.
 */
final class PeerServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
    private static final int CONNECTIONS_MAX = 128;
    static final int ANONYMOUS_BYTES_MAX = 4_096;
    private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(200);

    /** Throws {@link OperatorException} to reject a request. */
    interface Handler<Q, R> {
        R handle(Q request) throws IOException, InterruptedException;
    }

    record Route<Q, R>(PeerCall<Q, R> call, Handler<Q, R> handler) {
        private PeerFrame respond(PeerFrame request) throws IOException, InterruptedException {
            return PeerFrame.of(PeerFrame.OK, handler.handle(request.content(call.request())));
        }
    }

    private final ServerSocket listener = new ServerSocket();
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();

    /** The lasting connections of other machines, which do not count towards the limit. */
    private final Set<Socket> probing = ConcurrentHashMap.newKeySet();

    /** The connections that have not sent their request yet, oldest first. Guarded by itself. */
    private final Set<Socket> waiting = new LinkedHashSet<>();

    private final PeerSockets sockets;
    private final RotationGuard guard;
    private final IntPredicate isRemoved;
    private final List<Route<?, ?>> routes;
    private final Thread acceptor;

    /**
     * Starts to serve.
     *
     * @param isRemoved selects the machines whose calls are rejected
     */
    PeerServer(
            InetSocketAddress address,
            PeerSockets sockets,
            RotationGuard guard,
            IntPredicate isRemoved,
            List<Route<?, ?>> routes)
            throws IOException {
        this.sockets = sockets;
        this.guard = guard;
        this.isRemoved = isRemoved;
        this.routes = List.copyOf(routes);
        try {
            listener.setReuseAddress(true);
            listener.bind(address, CONNECTIONS_MAX);
        } catch (BindException e) {
            listener.close();
            throw new OperatorException(
                    "cannot listen on %s:%d for other machines: %s"
                            .formatted(address.getHostString(), address.getPort(), e.getMessage()),
                    e);
        }
        acceptor = Thread.ofPlatform().daemon().name("peer-accept").start(this::accept);
    }

    /** Frees the port before it returns. */
    @Override
    public void close() {
        SocketDeadlines.closeQuietly(listener);
        try {
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        connections.forEach(SocketDeadlines::closeQuietly);
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                if (connections.size() - probing.size() >= CONNECTIONS_MAX && !evictOne()) {
                    socket.close();
                } else {
                    connections.add(socket);
                    synchronized (waiting) {
                        waiting.add(socket);
                    }
                    Thread.ofPlatform().daemon().name("peer-request").start(() -> serve(socket));
                }
            } catch (IOException e) {
                if (!listener.isClosed()) { // out of file descriptors, for example
                    LockSupport.parkNanos(ACCEPT_BACKOFF.toNanos());
                }
            }
        }
    }

    /**
     * Closes the oldest waiting connection of the address that has the most, so that a stranger's
     * idle connections cannot keep the machines out. Returns false if none is waiting.
     */
    private boolean evictOne() {
        Socket victim;
        synchronized (waiting) {
            if (waiting.isEmpty()) {
                return false;
            }
            Map<InetAddress, Integer> counts = new HashMap<>();
            waiting.forEach(one -> counts.merge(one.getInetAddress(), 1, Integer::sum));
            int most = Collections.max(counts.values());
            victim =
                    waiting.stream()
                            .filter(one -> counts.getOrDefault(one.getInetAddress(), 0) == most)
                            .findFirst()
                            .orElseThrow();
            waiting.remove(victim);
        }
        connections.remove(victim);
        SocketDeadlines.closeQuietly(victim);
        return true;
    }

    private void stopWaiting(Socket socket) {
        synchronized (waiting) {
            waiting.remove(socket);
        }
    }

    private void serve(Socket socket) {
        CompletableFuture<Boolean> read = SocketDeadlines.closeAfter(socket, PeerClient.LOCAL_WORK);
        CompletableFuture<Boolean> written =
                SocketDeadlines.closeAfter(socket, PeerClient.CLUSTER_WORK);
        try (socket) {
            socket.setTcpNoDelay(true);
            SSLSocket tls = sockets.secure(socket, false);
            Optional<PeerIdentity> peer = PeerSockets.peerOf(tls);
            int sizeBytesMax = peer.isPresent() ? PeerFrame.SIZE_BYTES_MAX : ANONYMOUS_BYTES_MAX;
            PeerFrame request = PeerFrame.read(tls, sizeBytesMax);
            String key = "";
            if (request.label().equals(PeerSecret.LABEL)) {
                key = sockets.secret().answer(tls, request);
                request = PeerFrame.read(tls, sizeBytesMax);
            }
            read.complete(true);
            stopWaiting(socket);
            PeerFrame response = respond(tls, key, request);
            response.write(tls);
            while (request.label().equals(PeerCall.PROBE.name())
                    && response.label().equals(PeerFrame.OK)) {
                written.complete(true);
                probing.add(socket);
                socket.setSoTimeout(Math.toIntExact(PeerClient.LOCAL_WORK.toMillis()));
                request = PeerFrame.read(tls, PeerFrame.SIZE_BYTES_MAX);
                response = respond(tls, key, request);
                response.write(tls);
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("a peer connection from {} failed", socket.getInetAddress(), e);
        } finally {
            read.complete(true);
            written.complete(true);
            stopWaiting(socket);
            connections.remove(socket);
            probing.remove(socket);
        }
    }

    private PeerFrame respond(SSLSocket tls, String key, PeerFrame request)
            throws IOException, InterruptedException {

        Optional<PeerIdentity> peer = PeerSockets.peerOf(tls);
        int machine = peer.map(PeerSockets::machineOf).orElse(0);
        if (machine != 0 && isRemoved.test(machine)) {
            return PeerFrame.of(
                    PeerFrame.REMOVED, "m" + machine + " has been removed from the cluster");
        }
        Caller caller =
                peer.isEmpty() ? Caller.ANYONE : machine == 0 ? Caller.OPERATOR : Caller.MACHINE;
        Optional<Route<?, ?>> route =
                routes.stream()
                        .filter(one -> one.call().name().equals(request.label()))
                        .filter(one -> caller.compareTo(one.call().caller()) >= 0)
                        .findFirst();
        if (route.isEmpty()) {
            return PeerFrame.of(PeerFrame.REJECTED, "the request is unknown or not permitted");
        }
        if (route.get().call().needsSecret() && !sockets.secret().accepts(key)) {
            return PeerFrame.of(PeerFrame.REJECTED, PeerSecret.refusal("no"));
        }
        try {
            boolean isGuarded = guard.covers(route.get().call());
            sockets.requireTrusted(tls); // Second, because the retirement also ends the guard.
            if (isGuarded) {
                guard.verify(PeerSockets.certificateOf(tls));
            }
            PeerFrame response = route.get().respond(request);
            if (!isGuarded && guard.covers(route.get().call())) { // A rotation has just begun.
                guard.verify(PeerSockets.certificateOf(tls));
            }
            sockets.requireTrusted(tls);
            return response;
        } catch (OperatorException | IllegalArgumentException e) {
            return PeerFrame.of(PeerFrame.REJECTED, String.valueOf(e.getMessage()));
        } catch (IOException | UncheckedIOException e) {
            return PeerFrame.of(PeerFrame.UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }
}
