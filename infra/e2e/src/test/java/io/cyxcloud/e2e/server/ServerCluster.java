package io.cyxcloud.e2e.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.e2e.support.ConsoleClient;
import io.cyxcloud.e2e.support.ShortLivedJvmFlags;
import io.cyxcloud.testkit.Seeds;
import io.cyxcloud.testkit.cluster.TestInstallation;
import io.cyxcloud.testkit.cluster.TestServer;
import io.cyxcloud.testkit.cluster.VerifiedLoad;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** Servers in network namespaces, on the default ports, under a {@link VerifiedLoad}. */
final class ServerCluster implements AutoCloseable {
    static final String BUCKET = "load";

    /** The documented time within which requests resume. Only the long profile asserts it. */
    static final Duration OUTAGE_MAX = Duration.ofSeconds(15);

    /** Brings background work forward. Failure detection and failover keep their defaults. */
    private static final List<String> OPTIONS =
            Stream.of(
                            "ingest.packAfter=5s",
                            "ingest.packEvery=5s",
                            "metadata.drainMin=5s",
                            "repair.throttleFloorPercent=100",
                            "repair.reencodeAfter=2s",
                            "repair.reencodeKeepOld=2s",
                            "repair.reencodeBytesPerHour=1000GB")
                    .flatMap(setting -> Stream.of("--set", setting))
                    .toList();

    private static final int SAMPLE_SIZE = 60;
    private static final long LAST_BYTES_TO_ENCODE = 32L << 20;

    /** Receives a directory with the servers' output for each cluster. */
    static final Path KEPT_LOGS = Path.of(System.getProperty("logs", "target/server-logs"));

    /** A server and its place in the network. */
    final class Machine {
        private final String namespace = network.addMachine();
        private final TestServer server;
        private final List<DiskImage> images = new ArrayList<>();
        private volatile String address = network.assignAddress(namespace);

        private Machine(List<String> wrapper, List<String> javaFlags) throws IOException {
            List<String> command = new ArrayList<>(wrapper);
            // Unlike 'ip netns exec', nsenter leaves the control groups visible.
            command.addAll(List.of("nsenter", "--net=/run/netns/" + namespace));
            server =
                    new TestServer(
                            command, javaFlags, directory.resolve("m" + (machines.size() + 1)));
        }

        TestServer server() {
            return server;
        }

        List<DiskImage> images() {
            return List.copyOf(images);
        }

        URI endpoint() {
            return URI.create("http://" + address + ":9000");
        }

        /** Starts the server, and returns at once. */
        void start(String... options) throws IOException {
            server.start(Stream.concat(settings.stream(), Stream.of(options)).toList());
        }

        /**
         * Drops the packets from another machine that match these options of iptables, unless they
         * name another target.
         */
        void dropFrom(Machine sender, String match) throws IOException {
            network.drop(sender.address, namespace, match);
        }

        /** Discards whatever is not synced. The server must have ended. */
        void cutPower() throws IOException {
            for (DiskImage image : images) {
                image.cutPower();
            }
            server.clearRunDirectory();
        }

        void changeAddress() throws IOException {
            address = network.assignAddress(namespace);
        }

        @Override
        public String toString() {
            return server.toString();
        }
    }

    private final Path directory;
    private final List<String> settings;
    private final boolean onImages;

    private final MachineNetwork network;
    private final List<Machine> machines = new ArrayList<>();
    private final List<Machine> serving = new ArrayList<>();
    private final List<String> slowSteps = new ArrayList<>();
    private @Nullable VerifiedLoad load;
    private String lastWait = "";
    private boolean finished;
    private @Nullable Path launcher;
    private Map<String, String> environment = Map.of();
    private int sampleSize = Integer.MAX_VALUE;

    /** Creates a cluster on plain directories, whose background work starts early. */
    ServerCluster(Path directory, String... options) throws IOException {
        this(directory, Stream.concat(OPTIONS.stream(), Stream.of(options)).toList(), false);
    }

    private ServerCluster(Path directory, List<String> settings, boolean onImages)
            throws IOException {
        this.settings = settings;
        this.onImages = onImages;
        this.directory = directory;

        this.network = new MachineNetwork();
    }

    /** Creates a cluster in which each disk is a {@link DiskImage}. */
    static ServerCluster onImages(Path directory, String... options) throws IOException {
        return new ServerCluster(directory, List.of(options), true);
    }

    /** Applies {@link TestServer#install} to the machines that are added from now on. */
    void install(@Nullable Path other) {
        launcher = other;
    }

    /** Gives a cluster secret to the machines that are added from now on, as the packages do. */
    void useSecret() {
        environment = Map.of("CYXCLOUD_CLUSTER_SECRET", UUID.randomUUID().toString());
    }

    List<Machine> machines() {
        return List.copyOf(machines);
    }

    /** Returns the machines that receive requests. */
    List<Machine> serving() {
        return List.copyOf(serving);
    }

    /** Kills all servers at the same time. */
    void killAll() {
        machines.stream()
                .filter(one -> one.server.isAlive())
                .forEach(one -> one.server.process().destroyForcibly());
        machines.forEach(one -> one.server.close());
    }

    /** Kills all servers, and discards whatever they have not synced. */
    void cutPower() throws IOException {
        killAll();
        for (Machine machine : machines) {
            machine.cutPower();
        }
    }

    void healNetwork() throws IOException {
        network.heal();
    }

    /** Starts the first machine. */
    Machine found(int diskCount) throws IOException {
        return found(add(diskCount, List.of(), TestInstallation.SHORT_LIVED));
    }

    /** Starts the first machine, and slows down its disks' flushes once it is healthy. */
    Machine foundOnSlowDisks(int diskCount, int flushMs) throws IOException, InterruptedException {
        Machine first = add(diskCount, List.of(), TestInstallation.SHORT_LIVED);
        for (DiskImage image : first.images) {
            image.remountWithDelay();
        }
        var _ = found(first);
        var _ = awaitHealthy(diskCount);
        for (DiskImage image : first.images) {
            image.setFlushTime(flushMs);
        }
        return first;
    }

    /** Starts the first machine with limited memory, and with fast kernels. */
    Machine found(int diskCount, MemoryLimit memory) throws IOException {
        return found(add(diskCount, memory.wrapper(), ShortLivedJvmFlags.FLAGS));
    }

    private Machine found(Machine first) throws IOException {
        first.start("--bucket", BUCKET);
        first.server.awaitReady();
        serving.add(first);
        return first;
    }

    void startLoad() {
        startLoad(Seeds.next());
    }

    void startLoad(long seed) {
        load = new VerifiedLoad(endpoints(), BUCKET, seed);
        var _ = awaitRound("load started");
    }

    /** Starts a new machine with a token, and returns at once. */
    Machine join(int diskCount) throws IOException, InterruptedException {
        String token = anyServer().output("join-token").strip();
        Machine joining = add(diskCount, List.of(), TestInstallation.SHORT_LIVED);
        joining.start("--join", token);
        return joining;
    }

    VerifiedLoad load() {
        return Objects.requireNonNull(load);
    }

    /** Keeps a run from reading all old objects after each fault. {@link #finish} does. */
    void sampleReadBacks() {
        sampleSize = SAMPLE_SIZE;
    }

    /** Checks that the acknowledged writes and deletes are in effect. */
    void readBack() throws InterruptedException {
        load().verify(sampleSize);
    }

    /** Returns a server that receives requests. */
    TestServer anyServer() {
        return serving.getFirst().server;
    }

    /** Sends no more requests to a machine, unless it is the last one. */
    void withdraw(Machine machine) {
        if (serving.size() > 1) {
            serving.remove(machine);
            load().use(endpoints());
        }
    }

    /** Waits until a machine has started, and sends requests to it. */
    void admit(Machine machine) {
        machine.server.awaitReady();
        serving.remove(machine);
        serving.add(machine);
        if (load != null) {
            load.use(endpoints());
        }
    }

    /** Waits until all kinds of requests succeed, and records how long the slowest one took. */
    void resumed(String step) {
        Duration longest = awaitRound(step);
        if (longest.compareTo(OUTAGE_MAX) > 0) {
            slowSteps.add(step + ": " + longest);
        }
    }

    /** Like {@link #resumed}, after an outage that lasts until an operator ends it. */
    Duration awaitRound(String step) {
        try {
            load().awaitRound();
        } finally {
            serving.forEach(machine -> machine.server.requireAlive());
        }
        Duration longest = load().takeLongestWait();
        TestServer.report("%s: the slowest request took %d ms".formatted(step, longest.toMillis()));
        return longest;
    }

    /** Waits until all disks are in use, and the data and the log have their full redundancy. */
    JsonNode awaitHealthy(int diskCount) throws IOException, InterruptedException {
        return awaitStatus(status -> {
            assertThat(status.path("state").asText())
                    .as("%s", status.path("reasons"))
                    .isEqualTo("healthy");
            assertThat(status.path("disks").findValuesAsText("health"))
                    .filteredOn(health -> !health.equals("offline"))
                    .hasSize(diskCount)
                    .containsOnly("healthy");
            assertThat(status.at("/redundancy/degraded").asInt(-1)).isZero();
            JsonNode log = status.path("logReplicas");
            assertThat(log.path("replicas").size()).as("%s", log).isEqualTo(Math.min(3, diskCount));
            assertThat(log.path("inSync").asInt()).as("%s", log).isEqualTo(Math.min(3, diskCount));
            assertThat(log.findValuesAsText("voter")).as("%s", log).containsOnly("true");
            assertThat(log.path("machineLoss").asText())
                    .as("%s", log)
                    .isEqualTo(
                            switch (serving.size()) {
                                case 1 -> "data_lost";
                                case 2 -> "writes_stop";
                                default -> "survived";
                            });
        });
    }

    /** Waits until all data is in this scheme, which must also be the one for new data. */
    void awaitEncoded(String scheme) throws IOException, InterruptedException {
        // The time depends on the amount of data, so the bound applies to each half of it.
        long left = bytesLeft(awaitStatus(status -> assertThat(bytesLeft(status)).isNotNegative()));
        while (left > LAST_BYTES_TO_ENCODE) {
            long half = left / 2;
            left =
                    bytesLeft(
                            awaitStatus(
                                    status -> assertThat(bytesLeft(status)).isBetween(0L, half)));
        }
        var _ =
                awaitStatus(status -> {
                    JsonNode encoding = status.path("encoding");
                    assertThat(encoding.path("bytesLeft").asLong(-1)).as("%s", encoding).isZero();
                    assertThat(encoding.path("schemes").findValuesAsText("scheme"))
                            .containsOnly(scheme);
                });
    }

    private static long bytesLeft(JsonNode status) {
        return status.at("/encoding/bytesLeft").asLong(-1);
    }

    /** Waits until a status that was read after this call passes a check, and returns it. */
    JsonNode awaitStatus(Consumer<JsonNode> check) throws IOException, InterruptedException {
        long sinceMs = System.currentTimeMillis();
        URI console = URI.create("http://" + serving.getFirst().address + ":9001");
        JsonNode[] latest = new JsonNode[1];
        ConditionFactory polling =
                await().atMost(TestServer.WAIT_MAX)
                        .pollInterval(Duration.ofMillis(250))
                        .failFast(this::requireNoFailure);
        // The console starts after the gateway.
        try (ConsoleClient client =
                polling.ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> new ConsoleClient(console, TestServer.ROOT), _ -> true)) {
            polling.untilAsserted(() -> {
                latest[0] = client.getJson("status");
                assertThat(latest[0].path("atMs").asLong())
                        .as("%s", latest[0])
                        .isGreaterThan(sinceMs);
                try {
                    check.accept(latest[0]);
                } catch (AssertionError e) {
                    reportWait(e);
                    throw e;
                }
            });
        }
        return latest[0];
    }

    /** Fails if a server that receives requests has exited, or has given a wrong response. */
    void requireNoFailure() {
        serving.forEach(machine -> machine.server.requireAlive());
        if (load != null) {
            load.requireNoViolation();
        }
    }

    private void reportWait(AssertionError unmet) {
        String reason = String.valueOf(unmet.getMessage()).replaceAll("\\s+", " ");
        if (!reason.equals(lastWait)) {
            lastWait = reason;
            TestServer.report("waiting: " + reason);
        }
    }

    /** Stops the load, if any, and reads back every acknowledged write. */
    void finish() throws IOException, InterruptedException {
        if (load != null) {
            load.stop();
            load.verifyAll();
        }
        for (Machine machine : machines) {
            for (Path output : machine.server.outputFiles()) {
                assertThat(Files.readAllLines(output, StandardCharsets.ISO_8859_1))
                        .filteredOn(line -> line.matches(".*OutOf(Direct)?MemoryError.*"))
                        .as("%s", output)
                        .isEmpty();
            }
        }
        if (Boolean.getBoolean("test.long")) {
            assertThat(slowSteps).as("outages over %s", OUTAGE_MAX).isEmpty();
        }
        finished = true;
    }

    @Override
    public void close() throws IOException {
        try (network) {
            if (load != null) {
                load.close();
            }
            for (Machine machine : machines) {
                for (DiskImage image : machine.images) {
                    image.thaw();
                }
                machine.server.close();
                keepOutput(machine);
                for (DiskImage image : machine.images) {
                    image.close();
                }
            }
        }
    }

    private void keepOutput(Machine machine) throws IOException {
        Path kept = KEPT_LOGS.resolve(directory.getFileName() + "-" + machine).toAbsolutePath();
        Files.createDirectories(kept);
        for (Path output : machine.server.outputFiles()) {
            Files.copy(output, kept.resolve(output.getFileName()));
        }
        System.out.printf("The output of %s is in %s%n", machine, kept);
        if (!finished) {
            System.out.println(machine.server.outputTail());
        }
    }

    private List<URI> endpoints() {
        return serving.stream().map(Machine::endpoint).toList();
    }

    private Machine add(int diskCount, List<String> wrapper, List<String> javaFlags)
            throws IOException {
        Machine machine = new Machine(wrapper, javaFlags);
        machines.add(machine);
        machine.server.install(launcher);
        machine.server.setEnvironment(environment);
        machine.server.addDisks(diskCount);
        if (onImages) {
            for (Path disk : machine.server.disks()) {
                int index = machines.stream().mapToInt(one -> one.images.size()).sum();
                machine.images.add(new DiskImage(disk, DiskImage.Type.ofDisk(index)));
            }
        }
        return machine;
    }
}
