package io.cyxcloud.machine.peer;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.ClusterSecret;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterStore;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.disk.ServerInfo;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.MachineConfig;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** A machine with two real disks and the peer API, but without roles. */
final class TestMachine implements AutoCloseable, Departures {
    static final PortBlock PORTS = new PortBlock(16_321);
    static final RootCredentials ROOT = new RootCredentials("access", "secret");

    private static final int S3_PORT = 9000;

    final CompletableFuture<String> fatal = new CompletableFuture<>();
    final Path home;
    final List<String> departures = new CopyOnWriteArrayList<>();

    /** Each machine has its own loopback address, so the port is free. */
    String address = newAddress();

    List<String> peers = List.of();
    String joinSecretFile = "";
    Clock clock = Clock.systemUTC();
    ClusterSecret secret = ClusterSecret.NONE;

    private @Nullable DiskSet disks;
    private @Nullable RunDirectory run;
    private @Nullable SharedFiles files;
    private @Nullable RosterStore roster;
    private @Nullable PeerService service;

    TestMachine(Path home) {
        this.home = home;
    }

    static String newAddress() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return "127.%d.%d.%d"
                .formatted(random.nextInt(1, 255), random.nextInt(256), random.nextInt(1, 255));
    }

    TestMachine found() throws IOException {
        UUID id = reserve();
        UUID cluster = UUID.randomUUID();
        files =
                SharedFiles.create(
                        run(), disks(), new StoredKeys(secret, cluster), ROOT, Path.of(""));
        return activate(Roster.of(cluster, MachineEntry.of(1, id, address, PORTS, S3_PORT)), id);
    }

    TestMachine join(String token) throws IOException {
        UUID id = reserve();
        Joiner.Joined joined =
                Joiner.join(token, id, PORTS, S3_PORT, config(), run(), disks(), secret);
        files = joined.files();
        return activate(joined.roster(), id);
    }

    /** Is admitted, and stops before it has formatted a disk. */
    void crashWhileJoining(String token) throws IOException {
        UUID id = reserve();
        var _ = Joiner.join(token, id, PORTS, S3_PORT, config(), run(), disks(), secret);
        close();
    }

    /** Starts again as after a reboot, which empties the run directory. */
    TestMachine restart() throws IOException {
        close();
        DirectoryTree.delete(home.resolve("run"));
        disks = DiskSet.open(List.of(disk(1), disk(2)), List.of(), secret);
        UUID id = disks().identity().orElseThrow().id();
        run = RunDirectory.create(Map.of("RUNTIME_DIRECTORY", home.resolve("run").toString()), id);
        files = SharedFiles.open(run(), disks(), secret);
        return activate(disks().storedRoster(), id);
    }

    private UUID reserve() throws IOException {
        close();
        disks =
                DiskSet.open(
                        List.of(Files.createDirectories(disk(1)), Files.createDirectories(disk(2))),
                        List.of(),
                        secret);
        UUID id = disks().reserveMachineId(List.of());
        run = RunDirectory.create(Map.of("RUNTIME_DIRECTORY", home.resolve("run").toString()), id);
        return id;
    }

    private TestMachine activate(Roster known, UUID id) throws IOException {
        MachineIdentity identity =
                new MachineIdentity(known.cluster(), known.machine(id).orElseThrow().number(), id);
        roster = RosterStore.open(disks(), run(), identity, known);
        disks().activate(store(), files()::copyTo);
        service = PeerService.start(config(), store(), files(), this, fatal::complete, clock);
        run().announce(
                        ServerInfo.ofThisProcess(
                                identity, address, "", "", "", "", "", "", "", List.of()));
        return this;
    }

    private MachineConfig config() {
        return new ConfigLoader()
                .set("machine.address", address, "test")
                .set("machine.peers", String.join(",", peers), "test")
                .set("machine.joinSecretFile", joinSecretFile, "test")
                .load()
                .machine();
    }

    Path disk(int number) {
        return home.resolve("d" + number);
    }

    /** Returns a client that does not retry. */
    PeerAdmin admin() throws IOException {
        return new PeerAdmin(run(), Duration.ZERO);
    }

    String invite() throws IOException {
        return PeerAdmin.of(run()).invite(Duration.ofHours(1));
    }

    /** Returns the key file that the roles read. */
    String keys() throws IOException {
        return Files.readString(run().keyFile());
    }

    PeerClient.Target target() {
        return PeerClient.Target.of(store().self());
    }

    RunDirectory run() {
        return requireNonNull(run);
    }

    SharedFiles files() {
        return requireNonNull(files);
    }

    RosterStore store() {
        return requireNonNull(roster);
    }

    PeerService service() {
        return requireNonNull(service);
    }

    private DiskSet disks() {
        return requireNonNull(disks);
    }

    @Override
    public void leave() {
        departures.add("machine");
    }

    @Override
    public void retire(int disk) {
        departures.add("disk " + disk);
    }

    @Override
    public void close() {
        if (service != null) {
            service.close();
            service = null;
        }
        if (disks != null) {
            disks.close();
            disks = null;
        }
    }
}
