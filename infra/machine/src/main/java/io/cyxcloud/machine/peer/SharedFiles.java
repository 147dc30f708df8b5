package io.cyxcloud.machine.peer;

import static io.cyxcloud.machine.peer.StoredKeys.LEDGER;
import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.file.GuardedFiles;
import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.disk.CheckedJson;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.peer.core.Ballot;
import io.cyxcloud.machine.peer.core.Ledger;
import io.cyxcloud.machine.peer.core.Revision;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.CertificateAuthority;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This machine's copies of the CAs, the key file and the root credentials. Each disk and the run
 * directory have the checksummed {@link Ledger}, and the plain files of its committed state. The
 * plain files are derived: roles read those in the run directory, and offline tools those on a
 * disk, unless {@link StoredKeys} withholds them. A change reaches the disks before the run
 * directory. Blocking and thread-safe.
 */
public final class SharedFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SharedFiles.class);

    private final RunDirectory run;
    private final DiskSet disks;
    private final StoredKeys stored;
    private final Predicate<String> exposedFileSystems;
    private final LocalCertificates certificates;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Set<Disk> keyless = ConcurrentHashMap.newKeySet();
    private volatile Ledger ledger;

    /** The shared directories whose last write succeeded. */
    private final Set<Path> written = ConcurrentHashMap.newKeySet();

    /** The certificate and key for S3 clients, relative to a shared directory. */
    private volatile List<String> endpointFiles = List.of();

    private SharedFiles(RunDirectory run, DiskSet disks, StoredKeys stored, Ledger ledger)
            throws IOException {
        this.run = run;
        this.disks = disks;
        this.stored = stored;
        this.exposedFileSystems = stored.secret().exposedFileSystems(run);
        this.ledger = ledger;
        this.certificates = new LocalCertificates(run.pki(), Clock.systemUTC());
    }

    /**
     * Creates the files of a new cluster, in the run directory only.
     *
     * @param passphrase the file with which to lock the key file; the empty path for none
     */
    public static SharedFiles create(
            RunDirectory run,
            DiskSet disks,
            StoredKeys stored,
            RootCredentials root,
            Path passphrase)
            throws IOException {
        clear(run);
        var _ = run.secrets().createMissing(() -> root);
        run.secrets().createKeyFile(passphrase);
        var _ =
                CertificateAuthority.create(
                        run.shared().resolve(SharedState.ENDPOINT_PKI),
                        "CyxCloud endpoint authority",
                        Clock.systemUTC());
        Revision first = new Revision(Ballot.FIRST, SharedState.of(read(run.shared())));
        return start(run, disks, stored, Ledger.of(first));
    }

    /** Stores the files that a joining machine has received, in the run directory only. */
    static SharedFiles received(
            RunDirectory run, DiskSet disks, StoredKeys stored, Revision committed)
            throws IOException {
        clear(run);
        return start(run, disks, stored, Ledger.of(committed));
    }

    /**
     * Reads the newest state from the disks, and rewrites copies that are older or damaged.
     *
     * @throws OperatorException if no copy is intact, or the secret is missing or wrong
     */
    public static SharedFiles open(RunDirectory run, DiskSet disks, ClusterSecret secret)
            throws IOException {
        StoredKeys stored = new StoredKeys(secret, disks.identity().orElseThrow().cluster());
        List<StoredKeys.Copy> copies = new CopyOnWriteArrayList<>();
        disks.writeToAll(disk -> readLedger(disk.shared()).ifPresent(copies::add));
        if (Files.exists(run.shared().resolve(LEDGER))) {
            readLedger(run.shared()).ifPresent(copies::add);
        }
        Ledger newest =
                stored.newest(copies)
                        .orElseThrow(() ->
                                new OperatorException(
                                        "no disk has an intact cluster/%s, which holds the cluster's keys. Copy it from another machine of the cluster, or from a backup"
                                                .formatted(LEDGER)));
        disks.writeToAll(disk -> {
            stored.writeToDisk(disk.shared(), newest);
            writeLocal(run, stored, disk.shared(), List.of());
        });
        return start(run, disks, stored, newest);
    }

    private static SharedFiles start(
            RunDirectory run, DiskSet disks, StoredKeys stored, Ledger ledger) throws IOException {
        SharedFiles files = new SharedFiles(run, disks, stored, ledger);
        files.restoreRunDirectory();
        disks.listen(
                new DiskSet.Listener() {
                    @Override
                    public void added(Disk disk) {
                        // It may have missed a change since it was given its copy.
                        Thread.startVirtualThread(() -> {
                            files.refreshDisks();
                            files.listeners.forEach(Runnable::run);
                        });
                    }

                    @Override
                    public void failed(Disk disk, String reason) {}
                });
        return files;
    }

    /** Returns whether the disks' copies are encrypted. */
    public boolean isEncrypted() {
        return !stored.secretId().isEmpty();
    }

    /** Returns whether a disk works, and has received the last change. */
    synchronized boolean isCurrentOn(int diskNumber) {
        return disks.disk(diskNumber).filter(disk -> written.contains(disk.shared())).isPresent();
    }

    /** Notes the secret in the entries of the disks that have been written with it. */
    MachineEntry withSecretId(MachineEntry self) {
        MachineEntry next = self;
        for (Disk disk : disks.healthy()) {
            if (written.contains(disk.shared())) {
                next =
                        next.withDisk(
                                disk.number(),
                                entry ->
                                        entry.withSecretId(
                                                stored.secretId(),
                                                exposedFileSystems.test(entry.fileSystem())));
            }
        }
        return next;
    }

    /** Returns whether a file is one of the plain files, which only a server may change. */
    public static boolean isCopy(Path file) {
        return Files.exists(file.toAbsolutePath().resolveSibling("..").resolve(LEDGER));
    }

    /** Creates or updates the copy in the shared directory of a disk that is not in service. */
    public void copyTo(Path directory) throws IOException {
        copyTo(directory, ledger);
    }

    private void copyTo(Path directory, Ledger next) throws IOException {
        written.remove(directory);
        stored.writeToDisk(directory, next);
        written.add(directory);
        writeLocal(run, stored, directory, endpointFiles);
    }

    /**
     * Returns the files of a certificate for a role on this machine. They stay at this path, and
     * are renewed before they expire.
     */
    public TlsFiles certificate(PeerIdentity identity) throws IOException {
        return certificates.of(identity);
    }

    /**
     * Like {@link #certificate}, but from the CA that S3 clients trust. The disks keep a copy,
     * because browsers remember the certificate that a user has accepted.
     *
     * @param hosts the names and addresses to cover; only the first call sets them
     */
    public synchronized TlsFiles endpointCertificate(PeerIdentity gateway, List<String> hosts)
            throws IOException {
        TlsFiles files =
                CertificateAuthority.files(run.shared().resolve(SharedState.ENDPOINT_PKI), gateway);
        if (endpointFiles.isEmpty()) {
            List<String> names =
                    Stream.of(files.certificate(), files.key())
                            .map(file -> run.shared().relativize(file).toString())
                            .toList();
            List<Map<String, String>> copies = new CopyOnWriteArrayList<>();
            disks.writeToAll(disk -> {
                try {
                    copies.add(stored.readOwn(disk.shared(), names));
                } catch (IOException e) {
                    LOG.debug("cannot read the endpoint's certificate on {}", disk, e);
                }
            });
            for (Map<String, String> copy : copies) {
                write(run.shared(), copy);
            }
            certificates.setEndpoint(gateway, hosts);
            endpointFiles = names;
            refreshDisks();
        }
        return files;
    }

    /** Recreates whatever is missing from the run directory, and renews certificates when due. */
    public synchronized void restoreRunDirectory() throws IOException {
        writeRunDirectory(ledger);
        certificates.renew();
    }

    /** Deletes a disk's copy durably, and writes no other to it. Its roster stays. */
    public synchronized void deleteKeys(Disk disk) throws IOException {
        keyless.add(disk);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(disk.shared())) {
            for (Path entry : entries) {
                if (!entry.equals(disk.rosterFile())) {
                    DirectoryTree.delete(entry);
                }
            }
        }
        DurableFiles.sync(disk.shared());
    }

    PeerSecret peerSecret() {
        return stored.peerSecret();
    }

    LocalCertificates certificates() {
        return certificates;
    }

    Ledger ledger() {
        return ledger;
    }

    /** Calls a listener after each change. It must not block. */
    void listen(Runnable listener) {
        listeners.add(listener);
    }

    /** Applies a change atomically, and returns the new ledger once it is on every working disk. */
    Ledger update(UnaryOperator<Ledger> change) throws IOException {
        Ledger next;
        synchronized (this) {
            next = change.apply(ledger);
            if (next.equals(ledger)) {
                return next;
            }
            disks.writeToAll(disk -> store(disk, next));
            writeRunDirectory(next);
            ledger = next;
        }
        listeners.forEach(Runnable::run);
        return next;
    }

    /** Reads the plain files in a directory, by relative path. */
    static Map<String, String> read(Path directory) throws IOException {
        return read(directory, SharedState.FILES);
    }

    static Map<String, String> read(Path directory, Iterable<String> names) throws IOException {
        Map<String, String> files = new TreeMap<>();
        for (String name : names) {
            if (Files.exists(directory.resolve(name))) {
                files.put(name, GuardedFiles.readText(directory.resolve(name)));
            }
        }
        return files;
    }

    /** Writes those plain files that the directory lacks or has in another version. */
    static void write(Path directory, Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            writeIfDifferent(directory.resolve(file.getKey()), file.getValue());
        }
    }

    /** Rewrites the copies on the disks that are stale or damaged. */
    synchronized void refreshDisks() {
        Ledger current = ledger;
        try {
            disks.writeToAll(disk -> store(disk, current));
        } catch (IOException e) {
            LOG.warn("failed to copy the shared files to the disks: {}", e.toString());
        }
    }

    private void store(Disk disk, Ledger next) throws IOException {
        if (!keyless.contains(disk)) {
            copyTo(disk.shared(), next);
        }
    }

    /** Writes the files that other machines do not share. A full disk works without them. */
    private static void writeLocal(
            RunDirectory run, StoredKeys stored, Path directory, List<String> copied) {
        try {
            writeIfDifferent(
                    directory.resolve(RunDirectory.POINTER),
                    run.root().toAbsolutePath().toString());
            stored.writeOwn(directory, read(run.shared(), copied));
        } catch (IOException e) {
            LOG.debug("cannot update {}", directory, e);
        }
    }

    private void writeRunDirectory(Ledger next) throws IOException {
        run.claim();
        stored.writeLedger(run.shared(), next);
        write(run.shared(), Map.of(PeerSecret.FILE, CheckedJson.encode(peerSecret())));
        write(run.shared(), next.committed().state().files());
    }

    private static void writeIfDifferent(Path file, String text) throws IOException {
        if (CheckedJson.has(file, text)) {
            return;
        }
        DurableFiles.createDirectories(
                requireNonNull(file.getParent()), DurableFiles.PRIVATE_DIRECTORY);
        DurableFiles.replace(file, text, DurableFiles.OWNER_ONLY);
    }

    private static Optional<StoredKeys.Copy> readLedger(Path directory) {
        Path file = directory.resolve(LEDGER);
        Optional<StoredKeys.Copy> copy = StoredKeys.Copy.read(file);
        if (copy.isEmpty()) {
            LOG.warn("{} is missing or damaged, so another copy is used", file);
        }
        return copy;
    }

    /** Removes what an interrupted first start has left, which may be from another CA. */
    private static void clear(RunDirectory run) throws IOException {
        DirectoryTree.delete(run.shared());
        DurableFiles.createDirectories(run.shared(), DurableFiles.PRIVATE_DIRECTORY);
    }
}
