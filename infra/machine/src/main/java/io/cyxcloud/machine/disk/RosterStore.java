package io.cyxcloud.machine.disk;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.tls.TlsSnapshot;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This machine's roster, with a copy on each disk and in the run directory. Thread-safe. */
public final class RosterStore {
    private static final Logger LOG = LoggerFactory.getLogger(RosterStore.class);

    private final DiskSet disks;
    private final RunDirectory run;
    private final MachineIdentity identity;
    private final List<Consumer<Roster>> listeners = new CopyOnWriteArrayList<>();
    private volatile Roster current;
    private volatile boolean isConfirmed;

    private RosterStore(DiskSet disks, RunDirectory run, MachineIdentity identity, Roster roster) {
        this.disks = disks;
        this.run = run;
        this.identity = identity;
        this.current = roster;
    }

    /**
     * Starts from a roster. {@link DiskSet#activate} writes it to the disks.
     *
     * @throws IllegalArgumentException if the roster does not have the machine
     */
    public static RosterStore open(
            DiskSet disks, RunDirectory run, MachineIdentity identity, Roster roster)
            throws IOException {
        if (!roster.cluster().equals(identity.cluster())
                || roster.machine(identity.id())
                        .filter(entry -> entry.number() == identity.number())
                        .isEmpty()) {
            throw new IllegalArgumentException("the roster does not list " + identity);
        }
        RosterStore store = new RosterStore(disks, run, identity, roster);
        store.copyToRunDirectory();
        return store;
    }

    public MachineIdentity identity() {
        return identity;
    }

    /** Returns the latest roster without blocking. */
    public Roster current() {
        return current;
    }

    /** Returns this machine's entry. */
    public MachineEntry self() {
        return current.machine(identity.number()).orElseThrow();
    }

    /**
     * Applies a change atomically, and returns the new roster once it is durable. A change that
     * returns an equal roster has no effect.
     *
     * @throws IOException if no disk accepted it; the roster is then unchanged
     */
    public Roster update(UnaryOperator<Roster> change) throws IOException {
        Roster next;
        synchronized (this) {
            next = change.apply(current);
            if (next.equals(current)) {
                return next;
            }
            disks.writeToAll(disk -> disks.rosters().write(disk, next));
            current = next;
            try {
                copyToRunDirectory();
            } catch (IOException | OperatorException e) {
                LOG.warn("failed to write {}: {}", run.rosterFile(), e.toString());
            }
        }
        listeners.forEach(listener -> listener.accept(current));
        return next;
    }

    /** Changes this machine's entry, like {@link #update}. */
    public void updateSelf(UnaryOperator<MachineEntry> change) throws IOException {
        var _ =
                update(roster ->
                        roster.withMachine(
                                identity.number(),
                                self -> {
                                    MachineEntry next = change.apply(self);
                                    return isConfirmed && next.version() > self.version()
                                            ? next.confirmed()
                                            : next;
                                }));
    }

    /**
     * Notes that the log runs, which shows that this roster is the current one. From now on, the
     * changes of {@link #updateSelf} are {@linkplain MachineEntry#confirmed confirmed}. Blocks. If
     * no disk can be written, the next call tries again.
     */
    public void confirm() {
        if (isConfirmed) {
            return;
        }
        try {
            // Twice, because a crash may have left a confirmed change only on a disk that is away.
            var _ =
                    update(roster ->
                            roster.withMachine(
                                    identity.number(), self -> self.confirmed().confirmed()));
            isConfirmed = true;
        } catch (IOException e) {
            LOG.debug("cannot confirm the roster yet", e);
        }
    }

    /** Calls a listener after each change, possibly on several threads. It must not block. */
    public void listen(Consumer<Roster> listener) {
        listeners.add(listener);
    }

    /** Writes the roster, and the names that the roles' TLS refuses: those of removed machines. */
    public synchronized void copyToRunDirectory() throws IOException {
        run.claim();
        RosterFile.write(run.rosterFile(), current);
        List<String> names = current.removedNames();
        Path file = run.pki().resolve("ca" + TlsSnapshot.REFUSED);
        // Each write makes the roles reload their certificates. A removed machine's are stopping.
        if (!names.isEmpty()
                && !names.contains(identity.name())
                && !(Files.exists(file) && Files.readAllLines(file).equals(names))) {
            DurableFiles.createDirectories(run.pki(), DurableFiles.PRIVATE_DIRECTORY);
            DurableFiles.replace(file, String.join("\n", names) + "\n");
        }
    }

    /** Brings one disk's copy up to date. The caller must hold this store's lock. */
    void copyTo(Disk disk) throws IOException {
        disks.rosters().write(disk, current);
    }
}
