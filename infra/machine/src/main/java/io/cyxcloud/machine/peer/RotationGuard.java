package io.cyxcloud.machine.peer;

import static io.cyxcloud.machine.peer.SharedAuthority.INTERNAL;

import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a new CA key from someone who has stolen the old one, and can therefore claim any name.
 * While both are trusted, a caller with a certificate of the old CA must be a machine, and must
 * present the certificate that this machine serves at its known address. That certificate's key is
 * on no data disk. Blocking and thread-safe.
 */
record RotationGuard(LocalPeer local, PeerSockets sockets, PeerLinks links) {
    private static final int HANDSHAKE_MS_MAX = 5_000;

    /** These neither reveal nor change the shared state. */
    private static final List<PeerCall<?, ?>> OPEN =
            List.of(PeerCall.PROBE, PeerCall.LISTENS, PeerCall.ROSTER, PeerCall.CONFIRM);

    /** Returns whether a call needs {@link #verify} now. A vote has the key before the commit. */
    boolean covers(PeerCall<?, ?> call) {
        Ledger ledger = local.ledger();
        return !OPEN.contains(call)
                && (INTERNAL.isRotating(ledger.accepted().state())
                        || INTERNAL.isRotating(ledger.committed().state()));
    }

    /** Throws {@link IOException} unless the caller is known to be genuine. */
    void verify(Optional<X509Certificate> caller) throws IOException {
        if (caller.isEmpty() || !isGenuine(caller.get())) {
            throw new IOException(
                    "the CA is being rotated, so only machines at their known addresses are served; finish with 'cyxcloud pki rotate'");
        }
    }

    private boolean isGenuine(X509Certificate caller) throws IOException {
        SharedState state = local.ledger().committed().state();
        if (sockets.isOwn(caller)
                || (INTERNAL.isRotating(state)
                        && TlsSnapshot.isIssuedBy(caller, INTERNAL.newest(state)))) {
            return true;
        }
        return local.roster().machine(PeerSockets.machineOf(PeerIdentity.of(caller))).stream()
                .flatMap(links::targets)
                .anyMatch(target -> serves(target, caller));
    }

    private boolean serves(Target target, X509Certificate certificate) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.setSoTimeout(HANDSHAKE_MS_MAX);
            return PeerSockets.certificateOf(new PeerClient(sockets).connect(socket, target))
                    .equals(Optional.of(certificate));
        } catch (IOException e) {
            return false;
        }
    }
}
