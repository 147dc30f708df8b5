package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.linearizability.RegisterLoad;
import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.TestServer;
import io.cyxcloud.testkit.cluster.VerifiedLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3AsyncClient;

/**
 * Injects one {@link Fault} after another into real servers under load. After each, the cluster
 * must heal without an operator, have every acknowledged write, and have been linearizable. The
 * seed repeats the faults and their victims, but not the timing. For one thread.
 */
final class FaultHarness implements AutoCloseable {
    private static final Duration STATUS_MAX = Duration.ofSeconds(5);

    record Layout(int machineCount, int disksPerMachine) {
        /** Parses a text such as {@code 3x2}. */
        static Layout of(String text) {
            String[] counts = text.split("x", 2);
            return new Layout(Integer.parseInt(counts[0]), Integer.parseInt(counts[1]));
        }

        int diskCount() {
            return machineCount * disksPerMachine;
        }
    }

    private final Layout layout;
    private final Random random = new Random(Seeds.next());
    private final ServerCluster cluster;
    private final HealthChecks health;
    private final Map<Fault, List<Duration>> outages = new EnumMap<>(Fault.class);
    private final List<String> missedTargets = new ArrayList<>();
    private @Nullable RegisterLoad registers;

    FaultHarness(Path directory, String layout, String... options) throws IOException {
        this.layout = Layout.of(layout);
        this.cluster = ServerCluster.onImages(directory, options);
        this.health = new HealthChecks(cluster);
    }

    /** Starts the servers and the clients. */
    void start() throws Exception {
        var _ = cluster.found(layout.disksPerMachine());
        for (int i = 1; i < layout.machineCount(); i++) {
            var _ = cluster.join(layout.disksPerMachine());
        }
        cluster.machines().forEach(cluster::admit);
        var _ = cluster.awaitHealthy(layout.diskCount());

        // A checkpoint from before the others joined does not survive the first machine.
        var _ =
                cluster.awaitStatus(status ->
                        assertThat(status.at("/encoding/bytesLeft").asLong(-1))
                                .as("bytes to re-encode")
                                .isZero());
        cluster.sampleReadBacks();
        cluster.startLoad(random.nextLong());
        registers =
                new RegisterLoad(
                        cluster.machines().stream().map(this::gateway).toList(),
                        ServerCluster.BUCKET,
                        random.nextLong());
    }

    /** Returns the faults that apply to the layout, in random order. */
    List<Fault> allFaults() {
        List<Fault> kinds = new ArrayList<>(List.of(Fault.values()));
        kinds.removeIf(fault -> !fault.appliesTo(layout));
        Collections.shuffle(kinds, random);
        return kinds;
    }

    /** Returns random faults. None repeats before all that apply to the layout have occurred. */
    List<Fault> randomFaults(int count) {
        List<Fault> faults = new ArrayList<>();
        while (faults.size() < count) {
            faults.addAll(allFaults());
        }
        return faults.subList(0, count);
    }

    /** Returns a disk and its machine. The disks of all machines are numbered from 1. */
    Injection victim(int diskNumber) {
        Machine machine = cluster.machines().get((diskNumber - 1) / layout.disksPerMachine());
        DiskImage disk = machine.images().get((diskNumber - 1) % layout.disksPerMachine());
        return new Injection(cluster, health, machine, disk, new Random(random.nextLong()));
    }

    void inject(Fault fault) throws Exception {
        inject(fault, victim(1 + random.nextInt(layout.diskCount())));
    }

    /** Injects a fault, ends it, and runs all checks but the slow {@link #audit}. */
    void inject(Fault fault, Injection victim) throws Exception {
        assertThat(fault.appliesTo(layout)).as("%s applies to %s", fault, layout).isTrue();
        VerifiedLoad load = cluster.load();
        var _ = load.takeLongestWait();
        var _ = cluster.awaitRound("without a fault");
        var _ = load.takeFailedCount();

        TestServer.report("== " + fault + " on " + victim.disk());
        fault.inject(victim);
        TestServer.report("the fault has ended");
        cluster.machines().forEach(health::admitWhenReady);
        load.awaitRound();
        cluster.readBack();
        var _ = cluster.awaitHealthy(layout.diskCount());
        Duration outage = load.takeLongestWait();
        int failedCount = load.takeFailedCount();

        registers().check();
        health.awaitReportedHealthy();
        health.awaitTruthfulProbes();
        recordOutage(fault, outage, failedCount);
    }

    /** Ends a fault whose injection has failed halfway, and waits until the cluster has healed. */
    void abandon(Fault fault, Injection victim) throws Exception {
        cluster.healNetwork();
        for (DiskImage disk : victim.allDisks()) {
            disk.thaw();
        }
        if (!fault.sparesProcess()) {
            victim.machine().server().close();
            victim.disk().remount();
        }
        victim.disk().free();
        for (Machine machine : cluster.machines()) {
            if (machine.server().isAlive()) {
                Shell.signal("CONT", machine.server().process());
            } else {
                machine.start();
            }
        }
        cluster.machines().forEach(health::admitWhenReady);
        var _ = cluster.awaitHealthy(layout.diskCount());
    }

    /** Waits until all shards are intact. Call it before damaging the shards of another disk. */
    void audit() {
        health.awaitIntactShards();
    }

    /**
     * Stops the load and checks it once more. Only the long profile asserts the times, because
     * servers that share a few cores stall without any fault.
     */
    void finish() throws Exception {
        registers().check();
        cluster.finish();
        if (Boolean.getBoolean("test.long")) {
            assertThat(missedTargets).as("missed targets").isEmpty();
        }
    }

    ServerCluster cluster() {
        return cluster;
    }

    RegisterLoad registers() {
        return Objects.requireNonNull(registers);
    }

    @Override
    public void close() throws IOException {
        if (registers != null) {
            registers.close();
        }
        cluster.close();
        outages.forEach((fault, times) -> {
            long[] ms = times.stream().mapToLong(Duration::toMillis).sorted().toArray();
            System.out.printf(
                    "== %-27s %3d times, outage: median %6d ms, longest %6d ms%n",
                    fault,
                    ms.length,
                    (ms[(ms.length - 1) / 2] + ms[ms.length / 2]) / 2,
                    ms[ms.length - 1]);
        });
    }

    private void recordOutage(Fault fault, Duration outage, int failedCount) {
        Duration status = health.takeSlowestStatus();
        String result =
                "%s: outage %d ms, %d failed requests, slowest status %d ms"
                        .formatted(fault, outage.toMillis(), failedCount, status.toMillis());
        TestServer.report("== survived " + result);
        outages.computeIfAbsent(fault, _ -> new ArrayList<>()).add(outage);
        if (!fault.allows(layout, outage, failedCount) || status.compareTo(STATUS_MAX) > 0) {
            missedTargets.add(result);
        }
    }

    /** Calls to a dead server would only add unknown outcomes, which weaken the check. */
    private Supplier<List<S3AsyncClient>> gateway(Machine machine) {
        return () ->
                machine.server().isAlive()
                        ? List.of(cluster.load().client(machine.endpoint()).client())
                        : List.of();
    }
}
