package io.cyxcloud.machine.disk;

import io.cyxcloud.ingest.keys.SecretLock;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The secret that encrypts the keys on a machine's disks. A malformed one causes an {@link
 * OperatorException}.
 *
 * @param current empty if the keys are stored unencrypted
 * @param previous the secret that it replaces, {@link #UNENCRYPTED}, or empty
 * @param sources where they are stored, as far as that is known
 */
public record ClusterSecret(String current, String previous, List<Path> sources) {
    public static final String VARIABLE = "CYXCLOUD_CLUSTER_SECRET";
    public static final String PREVIOUS = VARIABLE + "_PREVIOUS";

    /** As the previous secret, it vouches for unencrypted keys, which anyone could have written. */
    public static final String UNENCRYPTED = "none";

    /** Completes a request for the secret in a message. */
    public static final String WHERE =
            "in CYXCLOUD_CLUSTER_SECRET, or in the file that CYXCLOUD_CLUSTER_SECRET_FILE names (the Debian package's service reads /etc/cyxcloud/cluster-secret)";

    public static final ClusterSecret NONE = new ClusterSecret("", "", List.of());

    private static final int CHARS_MIN = 32;

    /** Deriving is slow. A process has one cluster and at most two secrets. */
    private static final Map<List<?>, SecretLock> LOCKS = new ConcurrentHashMap<>();

    public ClusterSecret {
        sources = List.copyOf(sources);
        requireText("the cluster secret", current);
        requireText(PREVIOUS, previous.equals(UNENCRYPTED) ? "" : previous);
        if (current.isEmpty() && !previous.isEmpty()) {
            throw new OperatorException(PREVIOUS + " needs a new secret " + WHERE);
        }
    }

    private static void requireText(String name, String secret) {
        // The replacement character stands for bytes that another locale would decode differently.
        if (!secret.isEmpty() && (secret.length() < CHARS_MIN || secret.contains("\ufffd"))) {
            throw new OperatorException(
                    "%s: expected text of at least %d characters, as from 'openssl rand -hex 32'"
                            .formatted(name, CHARS_MIN));
        }
    }

    public boolean isSet() {
        return !current.isEmpty();
    }

    /** Returns the lock of {@link #current} or {@link #previous}; empty if that is no secret. */
    public static Optional<SecretLock> lock(String secret, UUID cluster) {
        return secret.isEmpty() || secret.equals(UNENCRYPTED)
                ? Optional.empty()
                : Optional.of(
                        LOCKS.computeIfAbsent(
                                List.of(secret, cluster), _ -> new SecretLock(secret, cluster)));
    }

    /** Derives keys that serve only one purpose, whose name is part of the format. */
    public Authenticator authenticator(UUID cluster, String purpose) {
        return new Authenticator(
                (previous.isEmpty() ? Stream.of(current) : Stream.of(current, previous))
                        .map(secret ->
                                lock(secret, cluster).map(key -> key.derive(purpose)).orElse(""))
                        .toList());
    }

    /** Names the file systems that hold the secret or the decrypted keys, as the roster does. */
    public List<String> exposedFileSystems(RunDirectory run) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path path : places(run.root())) {
            names.add(Mount.of(path.toAbsolutePath()).fileSystem());
        }
        return names;
    }

    private List<Path> places(Path run) {
        return isSet()
                ? Stream.concat(sources.stream(), Stream.of(run)).distinct().toList()
                : List.of();
    }

    /**
     * Checks that the secret and the decrypted keys stay off the disks, and returns warnings.
     *
     * @param runBase the parent of the run directory
     * @throws OperatorException if either is inside a disk's directory
     */
    public List<String> check(DiskSet disks, Path runBase) throws IOException {

        List<String> warnings = new ArrayList<>();
        for (Path path : places(runBase)) {
            Mount place = Mount.of(path.toAbsolutePath());
            String advice =
                    path.equals(runBase)
                            ? "the decrypted keys. Set RUNTIME_DIRECTORY to a private directory on a tmpfs"
                            : "the cluster secret. Keep the secret and the data on different devices";
            for (Mount disk : disks.mounts()) {
                if (place.directory().startsWith(disk.directory())) {
                    throw DiskChecks.reject(
                            "%s is on the disk %s, which would give away %s"
                                    .formatted(path, disk.directory(), advice));
                }
            }
            disks.mounts().stream()
                    .filter(disk -> disk.fileSystem().equals(place.fileSystem()))
                    .findFirst()
                    .ifPresent(disk ->
                            warnings.add(
                                    "%s shares a file system with %s, so that device also holds %s"
                                            .formatted(disk.directory(), path, advice)));
        }
        if (!previous.isEmpty()) {
            warnings.add("remove " + PREVIOUS + " once every machine has the new secret");
        }
        return warnings;
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "cluster secret";
    }
}
