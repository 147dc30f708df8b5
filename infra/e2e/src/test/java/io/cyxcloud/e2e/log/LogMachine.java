package io.cyxcloud.e2e.log;

import static org.awaitility.Awaitility.await;

import io.cyxcloud.events.value.TlsFiles;
import io.cyxcloud.kafka.recovery.ReplicaFiles;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.log.ForcedQuorum;
import io.cyxcloud.machine.log.LogReplicas;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** A machine in this JVM with real disks and log replicas, and no other roles. */
record LogMachine(DiskSet disks, RosterStore roster, LogReplicas log) implements AutoCloseable {
    /**
     * Starts a machine of the roster.
     *
     * @param shared receives the machine's changes to the roster
     */
    static LogMachine start(
            AtomicReference<Roster> shared,
            int number,
            List<Path> directories,
            TlsFiles tls,
            boolean resume)
            throws IOException {
        Roster known = shared.get();
        var identity =
                new MachineIdentity(
                        known.cluster(), number, known.machine(number).orElseThrow().id());
        DiskSet disks = DiskSet.open(directories, List.of(), ClusterSecret.NONE);
        if (disks.identity().isEmpty()) {
            var _ = disks.reserveMachineId(List.of());
        }
        if (resume) {
            ForcedQuorum.plan(known, number, disks.healthy(), true).apply();
        }
        Path base = Files.createTempDirectory(tls.key().getParent(), "run" + number);
        var run = new RunDirectory(base.resolve("machine"));
        RosterStore roster = RosterStore.open(disks, run, identity, known);
        roster.listen(changed -> shared.accumulateAndGet(changed, Roster::merge));
        disks.activate(roster, _ -> {});
        disks.watch(() -> {}, () -> new DiskSet.LogUse(System.nanoTime(), Map.of(), Set.of()));
        return new LogMachine(
                disks,
                roster,
                LogReplicas.start(
                        tls, disks, roster, "127.0.0.1", disk -> files(shared.get(), disk)));
    }

    private static ReplicaFiles files(Roster roster, DiskName disk) {
        String root =
                roster.machine(disk.machine())
                        .flatMap(one -> one.disk(disk.disk()))
                        .orElseThrow()
                        .path();
        return new ReplicaFiles(Path.of(root, "log", disk.toString()));
    }

    void awaitReady() {
        await().atMost(Duration.ofMinutes(2)).until(log::pending, Optional::isEmpty);
    }

    /** Takes over the other machines' changes, as the peer API would. */
    void learn(Roster others) {
        try {
            var _ = roster.update(others::merge);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        disks.stopWatching();
        log.close();
        disks.close();
    }
}
