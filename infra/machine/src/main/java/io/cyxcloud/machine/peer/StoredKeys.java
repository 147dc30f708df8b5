package io.cyxcloud.machine.peer;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.json.Json;
import io.cyxcloud.ingest.keys.SecretLock;
import io.cyxcloud.machine.disk.CheckedJson;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.DiskLabel;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.peer.core.Ballot;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * The form of the {@link SharedFiles} on disks. With a {@link ClusterSecret}, the ledger and the
 * machine's own keys are encrypted, and the only plain files are certificates. A copy that cannot
 * be authenticated is never used, and is overwritten only if it is damaged or outdated. Blocking
 * and thread-safe.
 */
public final class StoredKeys {
    static final String LEDGER = "keys/shared.json";

    private static final String FORMAT_FIELD = "encryption";
    private static final int FORMAT = 1;

    /** Keeps the garbage collector from closing the files of {@link #unnamedFile}. */
    private static final List<OutputStream> UNNAMED = new CopyOnWriteArrayList<>();

    /**
     * An encrypted file. Its checksum distinguishes damage from a wrong secret.
     *
     * @param encryption the format version
     * @param generation counts the secrets that the machine has had
     * @param accepted the ledger's ballot, which shows its age without the secret
     */
    record Envelope(
            int encryption, UUID cluster, long generation, Ballot accepted, String content) {
        Envelope {
            requireNonNull(cluster, "cluster");
            requireNonNull(accepted, "accepted");
            requireNonNull(content, "content");
        }

        /** Returns the associated data for a file's relative path. */
        String header(String name) {
            return "cyx-secret-%s %s %s %s %s %s %s"
                    .formatted(
                            encryption,
                            cluster,
                            generation,
                            accepted.sequence(),
                            accepted.round(),
                            accepted.machine(),
                            name);
        }
    }

    /** A file with an intact checksum. */
    record Copy(Path file, JsonNode fields) {
        static Optional<Copy> read(Path file) {
            try {
                return Optional.of(new Copy(file, CheckedJson.read(file, JsonNode.class)));
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        boolean isEncrypted() {
            return fields.has(FORMAT_FIELD);
        }

        Optional<Envelope> envelope() {
            return fields.path(FORMAT_FIELD).asInt() == FORMAT
                    ? as(Envelope.class)
                    : Optional.empty();
        }

        <T> Optional<T> as(Class<T> type) {
            try {
                return Optional.of(Json.STORED.treeToValue(fields, type));
            } catch (IOException _) {
                return Optional.empty();
            }
        }
    }

    private final ClusterSecret secret;
    private final UUID cluster;
    private final Optional<SecretLock> current;
    private final Optional<SecretLock> previous;
    private final boolean acceptsUnencrypted;
    private volatile long generation;

    public StoredKeys(ClusterSecret secret, UUID cluster) {
        this.secret = secret;
        this.cluster = cluster;
        this.acceptsUnencrypted =
                !secret.isSet() || secret.previous().equals(ClusterSecret.UNENCRYPTED);
        this.current = ClusterSecret.lock(secret.current(), cluster);
        this.previous = ClusterSecret.lock(secret.previous(), cluster);
        this.generation = secret.isSet() ? 1 : 0;
    }

    ClusterSecret secret() {
        return secret;
    }

    PeerSecret peerSecret() {
        return new PeerSecret(secretId(), secret.authenticator(cluster, "peers"));
    }

    /**
     * Returns the newest of some key files, for reading only. Those of a server are judged by their
     * ledgers. An encrypted one is decrypted into a file without a name, which ends with this
     * process.
     *
     * @param files not empty; each may be missing
     * @throws OperatorException if the secret is missing or wrong
     */
    public static Path newestKeyFile(List<Path> files, ClusterSecret secret) throws IOException {
        List<Copy> copies =
                files.stream()
                        .filter(file -> file.toAbsolutePath().endsWith(SharedState.KEY_FILE))
                        .flatMap(file ->
                                Copy.read(
                                        DirectoryTree.absolute(
                                                file.resolveSibling("..").resolve(LEDGER)))
                                        .stream())
                        .toList();
        Optional<String> text =
                copies.stream()
                        .flatMap(copy -> copy.envelope().stream())
                        .findFirst()
                        .map(first -> new StoredKeys(secret, first.cluster()))
                        .orElseGet(() -> new StoredKeys(ClusterSecret.NONE, new UUID(0, 0)))
                        .newest(copies)
                        .map(ledger ->
                                ledger.committed().state().files().get(SharedState.KEY_FILE));
        if (text.isEmpty()) {
            return Collections.max(
                    files, Comparator.comparingLong(file -> file.toFile().lastModified()));
        }
        for (Path file : files) {
            if (CheckedJson.has(file, text.get())) {
                return file;
            }
        }
        return unnamedFile(text.get());
    }

    /** The file is unlinked before it is written, so a kill leaves nothing of the text. */
    private static Path unnamedFile(String text) throws IOException {
        Path file =
                Files.createTempFile(
                                RunDirectory.temporaryDirectories().getFirst(),
                                "cyxcloud-",
                                "",
                                DurableFiles.OWNER_ONLY)
                        .toRealPath();
        OutputStream out = new FileOutputStream(file.toFile());
        UNNAMED.add(out);
        Files.delete(file);
        out.write(text.getBytes(StandardCharsets.UTF_8));
        for (Path descriptor : list(Path.of("/proc/self/fd"), "*")) {
            try {
                if (Files.readSymbolicLink(descriptor).toString().startsWith(file.toString())) {
                    return descriptor;
                }
            } catch (NoSuchFileException _) {
                // Closed since the listing.
            }
        }
        throw new OperatorException("cannot read encrypted keys without /proc. Mount it");
    }

    /** Returns {@link SecretLock#id}, or an empty text without a secret. */
    String secretId() {
        return current.map(SecretLock::id).orElse("");
    }

    /**
     * Merges the copies of a ledger. Call it before the first write to formatted disks.
     *
     * @throws OperatorException if a copy can be neither used nor overwritten
     */
    synchronized Optional<Ledger> newest(List<Copy> copies) {
        boolean isEncrypted = copies.stream().anyMatch(Copy::isEncrypted);
        List<Ledger> ledgers = new ArrayList<>();
        List<Copy> unverified = new ArrayList<>();
        for (Copy copy : copies) {
            if (!isEncrypted && acceptsUnencrypted) {
                copy.as(Ledger.class).ifPresent(ledgers::add);
            }
            Optional<String> upToDate = decrypt(current, copy, LEDGER);
            Optional<String> text = upToDate.or(() -> decrypt(previous, copy, LEDGER));
            if (text.isEmpty()) {
                unverified.add(copy);
            } else {
                ledgers.add(Json.parse(text.get(), Ledger.class));
                int changes = upToDate.isPresent() ? 0 : 1;
                generation =
                        Math.max(generation, copy.envelope().orElseThrow().generation() + changes);
            }
        }
        Optional<Ledger> newest = ledgers.stream().reduce(Ledger::merge);
        unverified.stream()
                .sorted(Comparator.comparing(copy -> !copy.isEncrypted()))
                .flatMap(copy -> objection(copy, newest).stream())
                .findFirst()
                .ifPresent(reason -> {
                    throw new OperatorException(reason + ". No data was changed");
                });
        return newest;
    }

    /** Returns why a copy that cannot be decrypted must not be replaced by the known ledger. */
    private Optional<String> objection(Copy copy, Optional<Ledger> known) {
        Predicate<Ballot> isKnown =
                ballot ->
                        known.filter(ledger -> !ballot.exceeds(ledger.accepted().ballot()))
                                .isPresent();
        if (!copy.isEncrypted()) {
            return current.flatMap(_ -> copy.as(Ledger.class))
                    .filter(plain -> !isKnown.test(plain.accepted().ballot()))
                    .map(_ ->
                            copy.file()
                                    + (known.isEmpty()
                                            ? " is not encrypted. If this machine has had no cluster secret so far, start it once with "
                                                    + ClusterSecret.PREVIOUS
                                                    + "=none. Otherwise someone has replaced the file"
                                            : " is not encrypted, but claims to be newer than the encrypted copies. It may be forged. Move it off the disk, and keep it if that disk has run without the others"));
        }
        Envelope envelope = copy.envelope().orElse(null);
        if (envelope == null) {
            return Optional.of(
                    copy.file()
                            + " is encrypted in a format that needs a later version of CyxCloud");
        }
        if (envelope.generation() < generation && isKnown.test(envelope.accepted())) {
            return Optional.empty();
        }
        return Optional.of(
                current.isEmpty()
                        ? "%s is encrypted, and the cluster secret is missing. Provide it %s"
                                .formatted(copy.file(), ClusterSecret.WHERE)
                        : "wrong cluster secret for %s. Provide the right one %s. To change it, also set %s_FILE"
                                .formatted(
                                        copy.file(), ClusterSecret.WHERE, ClusterSecret.PREVIOUS));
    }

    /** Stores a ledger and its plain files in a disk's shared directory. */
    void writeToDisk(Path directory, Ledger ledger) throws IOException {
        // A disk that returns was not checked at the start. One without a label has only remnants.
        if (DiskLabel.existsIn(directory.resolveSibling(""))) {
            Optional<String> objection =
                    Copy.read(directory.resolve(LEDGER))
                            .filter(copy -> decrypt(copy, LEDGER).isEmpty())
                            .flatMap(copy -> objection(copy, Optional.of(ledger)));
            if (objection.isPresent()) {
                throw new IOException(objection.get());
            }
        }
        writeLedger(directory, ledger);
        Map<String, String> plain = new TreeMap<>(ledger.committed().state().files());
        if (current.isPresent()) {
            plain.keySet().removeIf(name -> !name.endsWith(".crt"));
            removeExposed(directory, plain.keySet());
        }
        SharedFiles.write(directory, plain);
    }

    /** Stores a ledger without its plain files. */
    void writeLedger(Path directory, Ledger ledger) throws IOException {
        String text = current.isEmpty() ? CheckedJson.encode(ledger) : Json.text(ledger);
        write(directory, LEDGER, text, ledger.accepted().ballot());
        // The remains of an interrupted write could hold a destroyed key.
        for (Path remnant : list(directory.resolve(LEDGER).resolveSibling(""), ".*.part")) {
            Files.deleteIfExists(remnant);
        }
    }

    /** Stores files that are not in the ledger, by relative path. */
    void writeOwn(Path directory, Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            write(directory, file.getKey(), file.getValue(), Ballot.FIRST);
        }
    }

    /** Reverses {@link #writeOwn}. With a secret, it returns all of the files or none. */
    Map<String, String> readOwn(Path directory, List<String> names) throws IOException {
        if (current.isEmpty()) {
            return SharedFiles.read(directory, names);
        }
        Map<String, String> files = new TreeMap<>();
        for (String name : names) {
            Copy.read(directory.resolve(name))
                    .flatMap(copy -> decrypt(copy, name))
                    .ifPresent(text -> files.put(name, text));
        }
        return files.size() == names.size() ? files : Map.of();
    }

    /** Deletes or encrypts again what was written without the current secret. */
    private void removeExposed(Path directory, Set<String> kept) throws IOException {
        Set<Path> files =
                new TreeSet<>(
                        list(directory.resolve(SharedState.ENDPOINT_PKI), "gateway-m*.{crt,key}"));
        SharedState.FILES.stream()
                .filter(name -> !kept.contains(name))
                .forEach(name -> files.add(directory.resolve(name)));

        for (Path file : files) {
            String name = directory.relativize(file).toString();
            Map<String, String> own = readOwn(directory, List.of(name));
            writeOwn(directory, own);
            if (own.isEmpty() && Files.exists(file)) {
                // Only now: at other times, one could be a write of the roster in progress.
                for (Path remnant : list(file.resolveSibling(""), ".*.part")) {
                    Files.deleteIfExists(remnant);
                }
                Files.deleteIfExists(file);
                DurableFiles.syncParent(file);
            }
        }
    }

    private void write(Path directory, String name, String text, Ballot accepted)
            throws IOException {
        if (current.isEmpty()) {
            SharedFiles.write(directory, Map.of(name, text));
        } else if (Copy.read(directory.resolve(name))
                .flatMap(copy -> decrypt(current, copy, name))
                .filter(text::equals)
                .isEmpty()) {
            String header = new Envelope(FORMAT, cluster, generation, accepted, "").header(name);
            var envelope =
                    new Envelope(
                            FORMAT,
                            cluster,
                            generation,
                            accepted,
                            current.get().encrypt(text, header));
            SharedFiles.write(directory, Map.of(name, CheckedJson.encode(envelope)));
        }
    }

    private Optional<String> decrypt(Copy copy, String name) {
        return decrypt(current, copy, name).or(() -> decrypt(previous, copy, name));
    }

    private static Optional<String> decrypt(Optional<SecretLock> lock, Copy copy, String name) {
        return lock.flatMap(key ->
                copy.envelope().flatMap(one -> key.decrypt(one.content(), one.header(name))));
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
                entries.forEach(files::add);
            }
        }
        return files;
    }
}
