package io.cyxcloud.machine.peer;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Authenticator;
import io.cyxcloud.machine.disk.ClusterSecret;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLSocket;

/**
 * Binds a peer connection to the cluster secret. Before the first request, the client and then the
 * server send tags of keying material exported from their TLS session (RFC 8446, 7.5). Someone in
 * between has two different sessions, so the CA key does not help to pass a tag on. A client
 * without a secret sends none. Immutable.
 *
 * @param id see {@link StoredKeys#secretId}
 */
record PeerSecret(String id, Authenticator keys) {
    /** Only in the run directory, for local commands. It does not decrypt a disk. */
    static final String FILE = "keys/peers.json";

    /** The label of the frames with the tags. */
    static final String LABEL = "secret";

    static final PeerSecret NONE = new PeerSecret("", Authenticator.NONE);

    /** The two ends have no secret in common. */
    static final class MismatchException extends IOException {
        private static final long serialVersionUID = 1L;

        MismatchException(String message) {
            super(message);
        }
    }

    /** Drops the previous secret once every machine that has started has the current one. */
    PeerSecret in(Roster roster) {
        boolean isChanged = roster.members().stream().allMatch(this::isUsedBy);
        return isChanged ? new PeerSecret(id, keys.withoutPrevious()) : this;
    }

    private boolean isUsedBy(MachineEntry machine) {
        List<String> ids =
                machine.disks().stream()
                        .filter(disk -> disk.state().isWorking())
                        .map(DiskEntry::secretId)
                        .toList();
        return ids.isEmpty() || ids.contains(id);
    }

    /** Runs the client's side. */
    void prove(SSLSocket tls) throws IOException {
        if (id.isEmpty()) {
            return;
        }
        PeerFrame.of(LABEL, String.join(",", keys.tags(material(tls, "client")))).write(tls);
        PeerFrame reply = PeerFrame.read(tls, PeerServer.ANONYMOUS_BYTES_MAX);
        if (keys.keyOf(tagsIn(reply), material(tls, "server")).isEmpty()) {
            throw new MismatchException(
                    tagsIn(reply).contains("")
                            ? "this machine has a cluster secret, but the cluster has none. Copy it to the cluster's machines, %s, and start each with %s=none until all have it"
                                    .formatted(ClusterSecret.WHERE, ClusterSecret.PREVIOUS)
                            : refusal("a different"));
        }
    }

    /** Runs the server's side, and returns the key that the client has proved, or the empty one. */
    String answer(SSLSocket tls, PeerFrame proof) throws IOException {
        Optional<String> key = keys.keyOf(tagsIn(proof), material(tls, "client"));
        // A stranger could test guesses of the secret against a tag.
        String tags =
                key.orElse("").isEmpty()
                        ? (accepts("") ? "" : "refused")
                        : String.join(",", keys.tags(material(tls, "server")));
        PeerFrame.of(LABEL, tags).write(tls);
        return key.orElse("");
    }

    boolean accepts(String key) {
        return keys.keys().contains(key);
    }

    /** Returns the message for a client that has "no" or "a different" secret. */
    static String refusal(String which) {
        return "this machine has %s cluster secret. Copy the secret from a machine of the cluster, put it %s, and start again. During a change, keep %s until all machines have the new one"
                .formatted(which, ClusterSecret.WHERE, ClusterSecret.PREVIOUS);
    }

    private static List<String> tagsIn(PeerFrame frame) throws IOException {
        return List.of(frame.content(String.class).split(",", 2));
    }

    private static String material(SSLSocket tls, String sender) throws IOException {
        return sender
                + HexFormat.of()
                        .formatHex(
                                ((ExtendedSSLSession) tls.getSession())
                                        .exportKeyingMaterialData(
                                                "EXPORTER-Channel-Binding", new byte[0], 32));
    }
}
