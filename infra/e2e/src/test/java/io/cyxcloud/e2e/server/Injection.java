package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.e2e.server.ServerCluster.Machine;
import io.cyxcloud.e2e.support.Shell;
import io.cyxcloud.kafka.broker.JournalFile;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.cluster.TestServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The steps of which each {@link Fault} consists, for one victim. The verified load avoids a faulty
 * machine, as a load balancer would. The clients that check linearizability do not.
 *
 * @param disk one of the machine's disks
 */
record Injection(
        ServerCluster cluster,
        HealthChecks health,
        Machine machine,
        DiskImage disk,
        Random random) {
    interface Step {
        void run() throws Exception;
    }

    /** The default internal ports. Replies to a machine's own connections arrive at others. */
    private static final String INTERNAL_PORTS = "17000:17062";

    List<DiskImage> allDisks() {
        return cluster.machines().stream().flatMap(one -> one.images().stream()).toList();
    }

    void crash(Step whileDown) throws Exception {
        machine.server().kill();
        cluster.withdraw(machine);
        whileDown.run();
        start(List.of(machine));
    }

    void crashAll(Step whileDown) throws Exception {
        cluster.load().awaitBusy();
        cluster.killAll();
        whileDown.run();
        start(cluster.machines());
    }

    void restart(Machine one, Step whileDown) throws Exception {
        cluster.withdraw(one);
        one.server().stop();
        whileDown.run();
        start(List.of(one));
    }

    void restartEach() throws Exception {
        for (Machine one : cluster.machines()) {
            restart(one, () -> {});
        }
    }

    void pause() throws Exception {
        ProcessHandle process = machine.server().process();
        Shell.signal("STOP", process);
        if (others().isEmpty()) {
            hold(random.nextInt(1_000, 30_000));
        } else {
            observeMachineLoss();
        }
        Shell.signal("CONT", process);
    }

    /** Needs libfaketime. The skew stays below the 15 minutes that a signature tolerates. */
    void skewClock() throws Exception {
        String seconds = "%+d".formatted(random.nextInt(-600, 600));
        TestServer.report("the clock is off by " + seconds + " s");
        restartWith(
                Map.of(
                        "LD_PRELOAD",
                        "/usr/$LIB/faketime/libfaketime.so.1",
                        "FAKETIME",
                        seconds,
                        "FAKETIME_DONT_FAKE_MONOTONIC",
                        "1",
                        "FAKETIME_FORCE_MONOTONIC_FIX",
                        "0"));
        observe();
        restartWith(Map.of());
    }

    /** Restarts the machine with environment variables that apply to this start only. */
    void restartWith(Map<String, String> environment) throws Exception {
        restart(machine, () -> machine.server().setEnvironment(environment));
        machine.server().setEnvironment(Map.of());
        assertThat(machine.server().output()).doesNotContain("cannot be preloaded");
    }

    void cutPower(Step whileDown) throws Exception {
        cluster.load().awaitBusy();
        cluster.cutPower();
        whileDown.run();
        start(cluster.machines());
    }

    /** Cuts the power again while the servers recover from a cut and from damage. */
    void cutPowerTwice() throws Exception {
        int startingMs = random.nextInt(2_000, 12_000) * cluster.machines().size();
        cutPower(() -> {
            damage();
            for (Machine one : cluster.machines()) {
                one.start();
            }
            hold(startingMs);
            cluster.cutPower();
        });
    }

    /** The kernel has written a different part of each file's unsynced data. */
    void cutPowerDuringWriteBack() throws Exception {
        crashAll(() -> {
            for (DiskImage image : allDisks()) {
                image.writeBackSome(random.nextLong());
            }
            cluster.cutPower();
        });
    }

    /** Idle partitions have no records left, but the brokers have not stored their new start. */
    void cutPowerAfterTruncation() throws Exception {
        var _ = cluster.anyServer().output("log", "checkpoint", "--truncate");
        cutPowerDuringWriteBack();
    }

    void cutPowerDuringCheckpoints() throws Exception {
        cluster.killAll();
        start(cluster.machines(), "--set", "log.checkpointEvery=1s", "--set", "log.backupEvery=1s");
        hold(random.nextInt(4_000, 10_000));
        cutPower(() -> {});
    }

    /** Makes flushes a hundred times slower than on an SSD, a consumer SSD or a hard disk. */
    void slowDisk() throws Exception {
        slowDown(List.of(disk), List.of(20, 200, 800), this::observe);
    }

    /** Leaves no disk that is quick enough for the machine's log replica. */
    void slowMachine() throws Exception {
        slowDown(
                machine.images(),
                List.of(400, 2_000, 20_000),
                () -> {
                    cluster.withdraw(machine);
                    // A disk that is slow enough also counts as hung.
                    observe("replica of " + machine + " syncs", "failed: " + machine);
                });
    }

    private void slowDown(List<DiskImage> images, List<Integer> timesMs, Step whileSlow)
            throws Exception {
        restart(
                machine,
                () -> {
                    for (DiskImage image : images) {
                        image.remountWithDelay();
                    }
                });
        // The restart does not count as this fault's outage.
        var _ = cluster.awaitRound("restarted");
        var _ = cluster.load().takeFailedCount();
        int flushMs = Integer.getInteger("flushMs", timesMs.get(random.nextInt(timesMs.size())));
        TestServer.report("a flush takes " + flushMs + " ms");
        try {
            for (DiskImage image : images) {
                image.setFlushTime(flushMs);
            }
            whileSlow.run();
        } finally {
            for (DiskImage image : images) {
                image.setFlushTime(0);
            }
        }
    }

    void damage() throws IOException {
        FileDamage[] kinds = FileDamage.values();
        damage(kinds[random.nextInt(kinds.length)], random.nextBoolean() ? 1 : 0.2);
    }

    void damage(FileDamage kind, double share) throws IOException {
        TestServer.report("%s in %.0f%% of the files".formatted(kind, 100 * share));
        if (random.nextBoolean()) { // or the journal mends recent records without other replicas
            JournalFile.replay(Disk.in(disk.root()).orElseThrow().log());
        }
        kind.applyToTree(disk.root(), share, random);
    }

    void damageWhileRunning() throws Exception {
        damage();
        observe();
    }

    void failDisk(Step fail, Step repair) throws Exception {
        String name = Disk.in(disk.root()).orElseThrow().name().toString();
        fail.run();
        observe(name);
        repair.run();
    }

    void isolate() throws Exception {
        drop(others(), "");
        observeMachineLoss();
        cluster.healNetwork();
    }

    void blockInbound() throws Exception {
        block(INTERNAL_PORTS);
    }

    /**
     * Blocks the port of the metadata, the broker, the controller or the disk. A moved log replica
     * and a replaced disk have new ports.
     */
    void blockPort(String action) throws Exception {
        PortBlock block = owner(disk).ports();
        int slot = entry(logDisk(machine)).logSlot();
        List<Integer> ports =
                List.of(
                        block.metadata(),
                        block.logInternal(slot),
                        block.logController(slot),
                        block.disk(entry(disk).number()));
        block(ports.get(random.nextInt(ports.size())) + " -j " + action);
    }

    private void block(String portsAndTarget) throws Exception {
        TestServer.report("blocking " + portsAndTarget);
        for (Machine other : others()) {
            machine.dropFrom(other, "-p tcp --dport " + portsAndTarget);
            machine.dropFrom(other, "-p udp --dport " + portsAndTarget);
        }
        observeMachineLoss();
        cluster.healNetwork();
    }

    void cutLink() throws Exception {
        Machine peer = withdrawLink();
        drop(List.of(peer), "");
        observe(machine.toString(), peer.toString());
        cluster.healNetwork();
    }

    /** The excluded end of the link must return, because the log needs its vote. */
    void cutLinkThenFreezeLog() throws Exception {
        Machine peer = withdrawLink();
        drop(List.of(peer), "");
        observe(machine.toString(), peer.toString());
        Machine included = health.awaitIncludedEnd(machine, peer);
        DiskImage log = logDisk(included);
        TestServer.report("freezing " + log.root());
        String name = Disk.in(log.root()).orElseThrow().name().toString();
        log.freeze();
        health.awaitExcludedWith(name, included);
        observe();
        log.thaw();
        cluster.healNetwork();
    }

    private static DiskImage logDisk(Machine host) {
        return host.images().stream()
                .filter(image -> entry(image).logSlot() != DiskEntry.NO_LOG_SLOT)
                .findFirst()
                .orElseThrow();
    }

    private static DiskEntry entry(DiskImage image) {
        return owner(image).disk(Disk.in(image.root()).orElseThrow().number()).orElseThrow();
    }

    private static MachineEntry owner(DiskImage image) {
        Disk found = Disk.in(image.root()).orElseThrow();
        return DiskSet.readRoster(found)
                .flatMap(roster -> roster.machine(found.name().machine()))
                .orElseThrow();
    }

    void flapLink() throws Exception {
        List<Machine> peer = List.of(withdrawLink());
        int periodMs = random.nextInt(1_000, 8_000);
        for (int i = 0; i < 20_000 / periodMs; i++) {
            drop(peer, "");
            hold(periodMs);
            cluster.healNetwork();
            hold(periodMs);
        }
    }

    void losePackets() throws Exception {
        cluster.withdraw(machine);
        drop(others(), "-m statistic --mode random --probability 0.2");
        hold(40_000);
        cluster.healNetwork();
    }

    /** Leaves a fault in place. The time is part of the fault, and waits for nothing. */
    private static void hold(long ms) throws InterruptedException {
        Thread.sleep(ms);
    }

    void observeMachineLoss() throws Exception {
        if (!others().isEmpty()) {
            cluster.withdraw(machine);
            observe(machine.toString());
        }
    }

    /** Checks that the cluster serves during the fault, and reports one of the culprits, if any. */
    private void observe(String... culprits) throws Exception {
        if (culprits.length > 0) {
            health.awaitReported(culprits);
        }
        cluster.load().awaitRound();
        health.awaitTruthfulProbes();
        cluster.readBack();
    }

    /** Chooses the other end of a link. The cluster may exclude either end. */
    private Machine withdrawLink() {
        Machine peer = others().get(random.nextInt(others().size()));
        TestServer.report("the link is between " + machine + " and " + peer);
        cluster.withdraw(machine);
        cluster.withdraw(peer);
        return peer;
    }

    private void drop(List<Machine> peers, String match) throws IOException {
        for (Machine peer : peers) {
            machine.dropFrom(peer, match);
            peer.dropFrom(machine, match);
        }
    }

    private void start(List<Machine> machines, String... options) throws IOException {
        for (Machine one : machines) {
            one.start(options);
        }
        machines.forEach(health::admitWhenReady);
    }

    private List<Machine> others() {
        return cluster.machines().stream().filter(one -> !one.equals(machine)).toList();
    }
}
