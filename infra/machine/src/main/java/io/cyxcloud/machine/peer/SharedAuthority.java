package io.cyxcloud.machine.peer;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.tls.Pem;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.pki.RotationPhase;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The two certificate authorities in the shared files. */
public enum SharedAuthority {
    INTERNAL("pki", "the cluster's CA"),
    ENDPOINT(SharedState.ENDPOINT_PKI, "the CA of --tls-self-signed");

    /** Leaves time to give a new CA to every client. */
    private static final Duration EXPIRY_MARGIN = Duration.ofDays(180);

    private final String directory;
    private final String title;

    SharedAuthority(String directory, String title) {
        this.directory = directory;
        this.title = title;
    }

    /** Returns the authority's directory within one that has the shared files. */
    public Path in(Path shared) {
        return shared.resolve(directory);
    }

    RotationPhase lastPhase(Map<String, String> files) {
        return RotationPhase.of(
                certificates(files), requireNonNull(files.get(directory + "/ca.key")));
    }

    boolean isRotating(SharedState state) {
        return lastPhase(state.files()) != RotationPhase.RETIRE;
    }

    X509Certificate newest(SharedState state) {
        return Pem.certificate(Pem.blocks(certificates(state.files())).getLast());
    }

    /** Identifies the certificates and phases of both authorities. */
    static String digest(Map<String, String> files) {
        return JoinToken.digest(
                Stream.of(values())
                        .map(one -> one.certificates(files) + one.lastPhase(files))
                        .collect(Collectors.joining()));
    }

    /** Reports an unfinished rotation, or the need for one. */
    Optional<String> problem(SharedState state, Instant now) {
        String options =
                this == INTERNAL ? "" : " --self-signed --phase " + lastPhase(state.files()).next();
        String advice = ": run 'cyxcloud pki rotate" + options + "'";
        if (isRotating(state)) {
            return Optional.of("the rotation of " + title + " is unfinished" + advice);
        }
        Instant expiry = newest(state).getNotAfter().toInstant();
        return expiry.isBefore(now.plus(EXPIRY_MARGIN))
                ? Optional.of(title + " is valid only until " + expiry + advice)
                : Optional.empty();
    }

    private String certificates(Map<String, String> files) {
        return requireNonNull(files.get(directory + "/ca.crt"));
    }
}
