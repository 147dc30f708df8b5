package io.cyxcloud.cli.setup;

import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.machine.peer.SharedFiles;
import io.cyxcloud.server.machine.peer.core.SharedState;
import io.cyxcloud.server.machine.run.LocalServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A key file for one command: a plain file, or a server cluster's. Changes to a cluster's are
 * committed on its machines before a method returns.
 *
 * @param file for reading only, if there is a server
 */
record KeyAccess(Path file, Optional<LocalServer> server) {
    /**
     * Covers the vote on a new version, so that no machine is asked to read it before it has it.
     */
    private static final Duration ACTIVATION_DELAY = Duration.ofSeconds(5);

    interface Change<T> {
        T apply(Path file) throws IOException;
    }

    /** Selects the server's key file if there is a server, and otherwise the given one. */
    static KeyAccess of(Optional<LocalServer> server, Path otherwise) {
        return new KeyAccess(server.map(one -> one.run().keyFile()).orElse(otherwise), server);
    }

    /**
     * Changes the key file.
     *
     * @param everywhere whether all of a cluster's machines must take part, not only a majority
     */
    <T> T change(boolean everywhere, Change<T> change) throws IOException {
        if (server.isEmpty()) {
            requireOriginal(file, "--key-file and ingest.keyFile");
            return change.apply(file);
        }
        return ServerOptions.admin(server)
                .edit(everywhere, copy -> change.apply(copy.resolve(SharedState.KEY_FILE)));
    }

    /** Returns once all of a cluster's machines have the current key file. */
    void requireEverywhere() throws IOException {
        var _ = change(true, unchanged -> unchanged);
    }

    /** Returns the shortest delay before a new key version is used. */
    Duration activationDelay() throws IOException {
        return server.isPresent() && ServerOptions.admin(server).roster().members().size() > 1
                ? ACTIVATION_DELAY
                : Duration.ZERO;
    }

    /** Names the key file in messages. */
    String name() {
        return server.isPresent() ? "the cluster's key file" : file.toString();
    }

    /** Rejects a change to one of a server's copies, which the server would undo. */
    static void requireOriginal(Path file, String option) {
        if (SharedFiles.isCopy(file)) {
            throw new OperatorException(
                    "%s is a server's copy, and a change to it would be lost. Omit %s while the server runs"
                            .formatted(file, option));
        }
    }
}
