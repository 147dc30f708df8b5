package io.cyxcloud.server.machine;

import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.peer.Departures;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the metadata and the keys from a drained machine or disk that is removed. It acts only on
 * a direct request, never on the roster alone: a machine that was declared lost may have the last
 * copy of something. Thread-safe.
 */
final class Departure implements Departures {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);
    private static final Duration OUT_OF_SERVICE_MAX = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** What runs on the machine. */
    interface Parts {
        void stopRoles();

        /** Waits until no store or replica is open on a disk, and deletes the replica. */
        void release(Disk disk) throws IOException, InterruptedException;

        /** Records that purges need not wait for this machine's metadata instance. */
        void forgetInstance() throws InterruptedException;
    }

    private final MachineFiles files;
    private final Consumer<String> onFailure;
    private volatile @Nullable Parts parts;
    private volatile boolean isLeaving;

    Departure(MachineFiles files, Consumer<String> onFailure) {
        this.files = files;
        this.onFailure = onFailure;
        files.roster().listen(_ -> checkCancelled());
    }

    /** Allows requests. */
    void attach(Parts started) {
        parts = started;
    }

    @Override
    public synchronized void leave() throws IOException, InterruptedException {
        Parts running = parts();
        MachineEntry self = files.roster().self();
        if (self.state() != MachineState.DRAINING
                || self.memberDisks().stream().anyMatch(Departure::hasLog)) {
            throw notDrained(self.name());
        }
        isLeaving = true;
        checkCancelled();
        running.stopRoles();
        for (Disk disk : files.disks().healthy()) {
            running.release(disk);
            StateDisk.discard(disk);
        }
        try {
            running.forgetInstance();
        } catch (KafkaException | LogUnavailableException e) {
            throw new IOException(e.getMessage(), e);
        }
        LOG.info("the roles have stopped, and the metadata is deleted; waiting to be removed");
    }

    @Override
    public synchronized void retire(int number) throws IOException, InterruptedException {
        Parts running = parts();
        String name = new DiskName(files.roster().identity().number(), number).toString();
        Disk disk = files.disks().disk(number).orElseThrow(() -> notDrained(name));
        files.roster()
                .updateSelf(self ->
                        self.withDisk(
                                number,
                                entry -> {
                                    if (entry.state() != DiskState.DRAINING || hasLog(entry)) {
                                        throw notDrained(name);
                                    }
                                    return entry.withState(DiskState.RETIRED);
                                }));
        try {
            awaitOutOfService(disk);
            running.release(disk);
            if (!Disk.in(disk.root()).equals(Optional.of(disk))) {
                throw new IOException("it is no longer mounted");
            }
            files.shared().deleteKeys(disk);
            StateDisk.discard(disk);
        } catch (IOException | UncheckedIOException e) {
            throw new OperatorException(
                    "%s is removed, but may still hold keys and metadata (%s). Wipe it"
                            .formatted(disk, e.getMessage()),
                    e);
        }
    }

    /** Deletes the keys if the machine has left. Call it when the machine stops. */
    void finish() {
        if (isLeaving && files.roster().self().state() == MachineState.REMOVED) {
            for (Disk disk : files.disks().healthy()) {
                try {
                    files.shared().deleteKeys(disk);
                    LOG.info("deleted the cluster's keys from {}", disk);
                } catch (IOException | UncheckedIOException e) {
                    LOG.error("{} still holds the cluster's keys; wipe it: {}", disk, e.toString());
                }
            }
        }
    }

    private void checkCancelled() {
        if (isLeaving && files.roster().self().state() == MachineState.ACTIVE) {
            onFailure.accept(
                    "the drain was cancelled after the roles had stopped. Start this server again");
        }
    }

    private void awaitOutOfService(Disk disk) throws IOException, InterruptedException {
        long endNs = System.nanoTime() + OUT_OF_SERVICE_MAX.toNanos();
        while (files.disks().healthy().contains(disk)) {
            if (System.nanoTime() - endNs >= 0) {
                throw new IOException("it is still in use");
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Parts parts() throws IOException {
        Parts running = parts;
        if (running == null) {
            throw new IOException(files.roster().identity().name() + " is still starting");
        }
        return running;
    }

    private static boolean hasLog(DiskEntry disk) {
        return disk.logSlot() != DiskEntry.NO_LOG_SLOT;
    }

    private static OperatorException notDrained(String name) {
        return new OperatorException(
                "%1$s is not drained: run 'cyxcloud machine drain %1$s'".formatted(name));
    }
}
