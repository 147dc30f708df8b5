package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.SocketDeadlines;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLSocket;

/** Calls the peer API, with one connection per call. Blocking and thread-safe. */
final class PeerClient {
    /** For calls that the receiver answers alone. */
    static final Duration LOCAL_WORK = Duration.ofSeconds(20);

    /** For calls that need a vote. */
    static final Duration CLUSTER_WORK = Duration.ofSeconds(90);

    private static final int CONNECT_MS = 2_000;

    /** The receiver has removed the calling machine from the cluster. */
    static final class RemovedException extends IOException {
        private static final long serialVersionUID = 1L;

        RemovedException(String message) {
            super(message);
        }
    }

    /**
     * A server to call.
     *
     * @param accepts selects the machine numbers that may answer; others are sent nothing
     */
    record Target(InetSocketAddress address, IntPredicate accepts) {
        static Target of(MachineEntry machine) {
            return at(machine.address(), machine);
        }

        static Target at(String address, MachineEntry machine) {
            return new Target(
                    new InetSocketAddress(address, machine.ports().peer()),
                    number -> number == machine.number());
        }

        @Override
        public String toString() {
            return address.getHostString() + ":" + address.getPort();
        }
    }

    private final PeerSockets sockets;

    PeerClient(PeerSockets sockets) {
        this.sockets = sockets;
    }

    /**
     * Makes a call.
     *
     * @throws OperatorException if the receiver rejects it
     * @throws IOException if its outcome is unknown
     */
    <Q, R> R call(Target target, PeerCall<Q, R> call, Q request, Duration timeout)
            throws IOException {

        try (Socket socket = new Socket(Proxy.NO_PROXY)) {

            CompletableFuture<Boolean> finished = SocketDeadlines.closeAfter(socket, timeout);
            try {
                return exchange(connect(socket, target), call, request);
            } catch (IOException e) {
                throw finished.isDone()
                        ? new IOException("no response in " + timeout.toSeconds() + " s", e)
                        : e;
            } finally {
                finished.complete(true);
            }
        }
    }

    /** Connects a new socket, which the caller must close, and authenticates the target. */
    SSLSocket connect(Socket socket, Target target) throws IOException {
        socket.connect(target.address(), CONNECT_MS);
        socket.setTcpNoDelay(true);
        SSLSocket tls = sockets.secure(socket, true);
        int machine = PeerSockets.peerOf(tls).map(PeerSockets::machineOf).orElse(0);
        if (machine == 0 || !target.accepts().test(machine)) {
            throw new IOException("another machine has the address " + target);
        }
        sockets.secret().prove(tls);
        return tls;
    }

    /** Makes a {@link #call} on an open connection. */
    <Q, R> R exchange(SSLSocket tls, PeerCall<Q, R> call, Q request) throws IOException {
        sockets.requireTrusted(tls);
        PeerFrame.of(call.name(), request).write(tls);
        PeerFrame response = PeerFrame.read(tls, PeerFrame.SIZE_BYTES_MAX);
        return switch (response.label()) {
            case PeerFrame.OK -> response.content(call.response());
            case PeerFrame.REJECTED -> throw new OperatorException(response.content(String.class));
            case PeerFrame.REMOVED -> throw new RemovedException(response.content(String.class));
            default -> throw new IOException(response.content(String.class));
        };
    }
}
