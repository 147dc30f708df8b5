package io.cyxcloud.admin.keys;

import io.cyxcloud.ingest.keys.KeyFile;
import io.cyxcloud.ingest.keys.Passphrase;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.peer.PeerAdmin;
import io.cyxcloud.machine.peer.SharedFiles;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.FileOwners;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key file for one command: a plain file, or a server cluster's. Changes to a cluster's are
 * committed on its machines before a method returns.
 *
 * @param file for reading only, if there is a server
 */
public record KeyAccess(Path file, Optional<RunDirectory> server) {
    /**
     * Covers the vote on a new version, so that no machine is asked to read it before it has it.
     */
    private static final Duration ACTIVATION_DELAY = Duration.ofSeconds(5);

    public interface Change<T> {
        T apply(Path file) throws IOException;
    }

    /** Selects the server's key file if there is a server, and otherwise the given one. */
    public static KeyAccess of(Optional<RunDirectory> server, Path otherwise) {
        return new KeyAccess(server.map(RunDirectory::keyFile).orElse(otherwise), server);
    }

    /**
     * Changes the key file.
     *
     * @param everywhere whether all of a cluster's machines must take part, not only a majority
     */
    public <T> T change(boolean everywhere, Change<T> change) throws IOException {
        if (server.isEmpty()) {
            requireChangeable(file, "--key-file and ingest.keyFile");
            return change.apply(file);
        }
        return PeerAdmin.of(server.get())
                .edit(everywhere, copy -> change.apply(copy.resolve(SharedState.KEY_FILE)));
    }

    /** Returns once all of a cluster's machines have the current key file. */
    void requireEverywhere() throws IOException {
        var _ = change(true, unchanged -> unchanged);
    }

    /** Returns the shortest delay before a new key version is used. */
    public Duration activationDelay() throws IOException {
        return server.isPresent() && PeerAdmin.of(server.get()).roster().members().size() > 1
                ? ACTIVATION_DELAY
                : Duration.ZERO;
    }

    /**
     * Adds a key version, and returns when it becomes active. Without a longer delay, it waits
     * until then.
     */
    public Instant rotate(@Nullable Passphrase passphrase, String key, Duration delay)
            throws IOException, InterruptedException {
        Duration shortest = activationDelay();
        boolean isImmediate = delay.compareTo(shortest) <= 0;
        Instant from = Instant.now().plus(isImmediate ? shortest : delay);
        var _ =
                change(
                        false,
                        path ->
                                KeyFile.change(
                                        path,
                                        passphrase,
                                        keys -> keys.rotate(key, from.toEpochMilli())));
        if (isImmediate) {
            Thread.sleep(Duration.between(Instant.now(), from));
        }
        return from;
    }

    /** Names the key file in messages. */
    public String name() {
        return server.isPresent() ? "the cluster's key file" : file.toString();
    }

    /**
     * Rejects a change to one of a server's copies, which the server would undo, and root's change
     * to another user's file.
     */
    public static void requireChangeable(Path file, String option) throws IOException {
        if (SharedFiles.isCopy(file)) {
            throw new OperatorException(
                    "%s is a server's copy, and a change to it would be lost. Omit %s while the server runs"
                            .formatted(file, option));
        }
        FileOwners.requireNoTakeover(file);
    }
}
