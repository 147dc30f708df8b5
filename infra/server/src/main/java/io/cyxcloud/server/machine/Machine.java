package io.cyxcloud.server.machine;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.admin.status.ClusterStatusReader;
import io.cyxcloud.admin.status.core.ClusterStatus;
import io.cyxcloud.admin.status.core.HealthVerdict;
import io.cyxcloud.backup.purge.StorePurgeAgent;
import io.cyxcloud.backup.purge.core.InstanceNames;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.thread.BlockingTask;
import io.cyxcloud.events.value.RulesRange;
import io.cyxcloud.machine.core.CurrentLog;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.RunDirectory;
import io.cyxcloud.machine.disk.ServerInfo;
import io.cyxcloud.machine.log.ForeignReplicas;
import io.cyxcloud.machine.log.LogReplicas;
import io.cyxcloud.machine.peer.OwnAddress;
import io.cyxcloud.machine.peer.PeerProbes;
import io.cyxcloud.machine.peer.PeerService;
import io.cyxcloud.machine.peer.core.SharedState;
import io.cyxcloud.placement.client.ClusterView;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.config.ResourceBudget;
import io.cyxcloud.runtime.config.sections.ConsoleSection;
import io.cyxcloud.runtime.config.sections.SchemaSection;
import io.cyxcloud.runtime.context.CloseableStack;
import io.cyxcloud.runtime.context.ProcessContext;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.log.BrokerLink;
import io.cyxcloud.runtime.metrics.HealthChecks;
import io.cyxcloud.runtime.metrics.ProcessMonitor;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.runtime.process.StartupWatch;
import io.cyxcloud.server.roles.RoleKind;
import io.cyxcloud.server.roles.RoleReporter;
import io.cyxcloud.server.roles.RulesWatch;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One {@code cyxcloud server}: its disks, its log replicas and all roles in this process. Call
 * {@link #open}, {@link #start} and {@link #close} on one thread; an interrupt abandons the first
 * two.
 */
public final class Machine implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Machine.class);
    private static final int METRICS_PORT = 9_600;
    private static final Duration CONSOLE_DELAY_MAX = Duration.ofSeconds(20);

    /** Rounds of about a second for which the machine waits for one of its disks to return. */
    private static final int DISKLESS_ROUNDS_MAX = 60;

    /**
     * Without a quorum, each role and Kafka client waits in vain to deliver its last records. The
     * log replicas must still stop before the process halts.
     */
    private static final Duration ROLES_STOP_MAX = Duration.ofSeconds(12);

    private final MachineOptions options;
    private final CyxConfig config;
    private final MachineFiles files;
    private final Optional<StartupSetup> setup;
    private final MachinePlan plan;
    private final int consolePort;
    private final Consumer<String> report;
    private final Consumer<String> onFailure;
    private final CloseableStack parts = new CloseableStack();
    private final CloseableStack logUsers = new CloseableStack();
    private final StartupWatch startup;
    private final Departure departure;
    private final RunDirectoryKeeper runKeeper;
    private volatile @Nullable MachineRoles roles;
    private volatile @Nullable LogReplicas logReplicas;
    private volatile @Nullable ClusterStatusReader statusReader;
    private volatile boolean isStarted;
    private volatile BooleanSupplier lacksQuorum = () -> false;
    private int disklessRounds;
    private volatile Supplier<List<String>> linkProblems = List::of;

    /**
     * Validates and locks the disks, founds or joins a cluster if they are new, and formats them.
     *
     * @param report receives lines for the operator, from any thread
     * @param onFailure receives the reason why the machine cannot go on, from any thread
     * @throws OperatorException if a directory, a port or an option cannot be used, or a recovery
     *     has not finished
     */
    public static Machine open(
            MachineOptions options, Consumer<String> report, Consumer<String> onFailure)
            throws IOException {
        return open(options, false, report, onFailure);
    }

    /** Like {@link #open}, but leaves no decrypted keys even if the process is killed. */
    public static Machine openForRecovery(MachineOptions options, Consumer<String> report)
            throws IOException {
        return open(options, true, report, report);
    }

    private static Machine open(
            MachineOptions options,
            boolean isTool,
            Consumer<String> report,
            Consumer<String> onFailure)
            throws IOException {
        CyxConfig config = ServerSettings.check(options.settings());
        Optional<StartupSetup> setup = StartupSetup.read(config.machine(), options.environment());
        var _ = ServerEnvironment.rootCredentials(options.environment());
        if (!options.resume().isEmpty()) {
            var _ = new Resume(options.resume()); // it may have taken a directory as its value
        } else if (options.acceptsLoss()) {
            throw new OperatorException("--accept-loss needs --resume");
        }
        MachineFiles files = MachineFiles.open(options, config, isTool);
        try {
            if (!isTool) {
                Recovery.requireFinished(files.disks().healthy());
            }
            return new Machine(options, config, files, setup, report, onFailure);
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
    }

    private Machine(
            MachineOptions options,
            CyxConfig config,
            MachineFiles files,
            Optional<StartupSetup> setup,
            Consumer<String> report,
            Consumer<String> onFailure) {
        this.options = options;
        this.config = config;
        this.files = parts.add(files);
        this.setup = setup;
        this.report = report;
        this.onFailure = onFailure;
        this.departure = new Departure(files, onFailure);
        this.runKeeper = new RunDirectoryKeeper(files, onFailure);
        runKeeper.add(this::announce);
        String host = MachineFiles.listenHost(config);
        int s3Port = config.gateway().port();
        PortChoice.requireFree(MachineFiles.gatewayHost(options, config), s3Port, "--port");
        if (options.settings().isSet("console.port") && config.console().port() != 0) {
            consolePort = config.console().port();
            PortChoice.requireFree(
                    options.settings().isSet("console.host") ? config.console().host() : host,
                    consolePort,
                    "--console-port");
        } else {
            consolePort =
                    PortChoice.console(
                            s3Port,
                            files.roster().self().ports(),
                            port -> PortChoice.isFree(host, port));
        }
        this.plan =
                new MachinePlan(
                        options.settings(),
                        files.roster(),
                        files.run(),
                        files.shared(),
                        host,
                        consolePort);
        this.startup = new StartupWatch(plan.waitMax(), report);
    }

    /** Starts the machine, and returns once a PUT would succeed and the console listens. */
    public void start() throws IOException, InterruptedException {
        Preload.start();
        if (!options.resume().isEmpty()) {
            new Resume(options.resume()).apply(files, options.acceptsLoss(), report);
        }
        boolean needsFence = ResumeFence.closeLogIfDue(files);
        PeerService peers = connectToPeers();
        CyxConfig shared = plan.shared().load();
        LogReplicas replicas = startLog(peers);
        PeerProbes probes = peers.probes();
        replicas.follow(probes);
        lacksQuorum = probes::lacksQuorum;
        logReplicas = replicas;
        var _ = parts.<AutoCloseable>add(this::stopRoles);
        ProcessMonitor monitor =
                logUsers.add(ProcessMonitor.serve(shared.metrics(), "server", METRICS_PORT));
        monitor.export(memory());
        stopOnNewLog();
        monitor.healthChecks().expect(RoleKind.GATEWAY.command());
        monitor.healthChecks().expect(HealthChecks.SETUP);
        announce();
        parts.add(runKeeper).start();
        files.disks().watch(this::onRound, replicas::use);
        startup.await(() -> replicas.pending().or(peers::pending));
        report.accept("The event log is running. Starting disks, metadata, S3 and the console...");
        if (needsFence) {
            ResumeFence.appendAndOpenLog(files, plan, startup);
        }
        try (BrokerLink broker = new BrokerLink(shared.kafka(), startup)) {
            var _ = broker.createTopics();
        }
        files.roster().confirm(); // this machine may have no replica, which would have done it
        var _ = logUsers.add(SchemaSection.startPublishingToLog(shared.kafka()));
        // A drain can remove all brokers that the configuration lists now.
        Supplier<String> brokers = () -> LogReplicas.bootstrapServers(roster());
        KafkaAccess kafka = new KafkaAccess(brokers, shared.kafka().properties(), null);
        ProcessContext connected =
                logUsers.add(
                        ProcessContext.connect(shared, kafka, true, onFailure, monitor, startup));
        var _ =
                logUsers.add(
                        RulesWatch.start(
                                kafka,
                                needed -> {
                                    var _ = files.roster().update(known -> known.withRules(needed));
                                }));
        connected.useLocalBrokers(new MachineBrokers(replicas));
        MachineRoles started =
                logUsers.add(
                        new MachineRoles(
                                plan,
                                files.disks(),
                                files.roster(),
                                connected,
                                probes,
                                replicas,
                                onFailure));
        var _ = logUsers.add(RoleReporter.start(self().name(), RoleReporter.ROLES, connected));
        statusReader = ClusterStatusReader.of(connected, shared, this::findings);
        roles = started;
        files.roster().listen(_ -> started.update());
        files.disks().listen(started);
        probes.listen(started::update);
        started.update();
        departure.attach(new Parts(started, replicas, connected));
        startup.await(() -> retireDisks(connected));
        ClusterView cluster = connected.cluster();
        probes.setWriteShare(() -> started.writeShare(cluster));
        started.awaitWritable(CONSOLE_DELAY_MAX);
        if (setup.isPresent()) {
            setup.get().apply(plan.shared().load(), connected, files.isFounded(), report);
        } else {
            monitor.healthChecks().remove(HealthChecks.SETUP);
        }
        isStarted = true;
    }

    /** Starts the roles that a PUT does not need. Does not wait. */
    public void startRemaining() {
        requireNonNull(roles).startRemaining();
    }

    /** Returns the configuration for tools, which has an operator's certificate. */
    public ConfigLoader operatorConfig() throws IOException {
        return plan.shared();
    }

    /**
     * Returns the surviving disks if this start may give up acknowledged records, otherwise none.
     */
    public List<Disk> survivorsOfLoss() {
        return options.acceptsLoss() && !new Resume(options.resume()).isDeclared(roster())
                ? files.disks().healthy()
                : List.of();
    }

    /**
     * Removes the lost disks, starts only an empty log, into which a backup can be restored, and
     * deletes the state. No server starts on these disks until {@link #finishRecovery}.
     */
    public void startEmptyLog(Recovery recovery) throws IOException, InterruptedException {
        recovery.check(roster(), files.disks().rosters(), self().number());
        var _ = files.roster().update(own -> recovery.declare(own, files.disks().rosters()));
        PeerService peers = connectToPeers();
        Recovery.begin(files.disks().healthy());
        LogReplicas.createEmpty(files.disks(), files.roster());
        for (Disk disk : files.disks().healthy()) {
            StateDisk.discard(disk);
        }
        startup.await(startLog(peers)::pending);
    }

    /** Durably records that the log of {@link #startEmptyLog} is complete. */
    public void finishRecovery() throws IOException {
        Recovery.finish(files.disks().healthy());
    }

    public ResourceBudget.Memory memory() {
        ResourceBudget budget = ResourceBudget.ofProcess();
        return budget.memory(
                budget.metadataCacheBytes(config.metadata()), files.disks().directories().size());
    }

    /** Returns whether too few machines run for the log to work. Thread-safe; does not block. */
    public boolean lacksQuorum() {
        return lacksQuorum.getAsBoolean();
    }

    public RunDirectory runDirectory() {
        return files.run();
    }

    /** Returns the cluster's machines and disks. */
    public Roster roster() {
        return files.roster().current();
    }

    /** Returns this machine's entry in the roster. */
    public MachineEntry self() {
        return files.roster().self();
    }

    /** Returns the S3 endpoint's URL for other machines. */
    public String endpoint() {
        return url(scheme(), address(), config.gateway().port());
    }

    public String consoleUrl() {
        return consoleUrl(address());
    }

    private String consoleUrl(String usualHost) {
        String host = config.console().host();
        boolean isSpecific = options.settings().isSet("console.host") && !host.matches("[0.:]+");
        return url(scheme(), isSpecific ? host : usualHost, consolePort);
    }

    /**
     * Returns the root credentials to print: generated by this start, and not under a cluster
     * secret, since output is often stored.
     */
    public Optional<RootCredentials> generatedCredentials() {
        return files.isFounded()
                        && !files.shared().isEncrypted()
                        && ServerEnvironment.rootCredentials(options.environment()).isEmpty()
                ? Optional.of(RootCredentials.read(files.run().credentials()))
                : Optional.empty();
    }

    /** Returns a readable copy of the root credentials. */
    public Path credentialsFile() {
        return files.shared().isEncrypted()
                ? files.run().credentials()
                : onDisk(SharedState.CREDENTIALS);
    }

    private Path onDisk(String name) {
        return files.disks().healthy().getFirst().shared().resolve(name);
    }

    /** Returns the file that clients must trust, if the certificate is self-signed. */
    public Optional<Path> authorityFile() {
        return SelfSignedTls.isEnabled(config)
                ? Optional.of(onDisk(SharedState.ENDPOINT_AUTHORITY))
                : Optional.empty();
    }

    /** Describes the directories and known disks that are out of service, one per line. */
    public List<String> diskProblems() {
        List<String> problems = new ArrayList<>(files.disks().problems());
        files.disks().healthy().forEach(disk -> problems.addAll(ForeignReplicas.warnings(disk)));
        for (DiskEntry disk : self().memberDisks()) {
            if (disk.state() == DiskState.FAILED
                    && !files.disks().directories().contains(Path.of(disk.path()))) {
                problems.add(
                        "disk %s, last seen at %s, is not listed"
                                .formatted(self().nameOf(disk), disk.path()));
            }
        }
        return problems;
    }

    /**
     * Returns the faults that this machine knows without the log. Each names its disk, machine or
     * link, and keeps the status from being healthy. Thread-safe; does not block.
     */
    public List<String> findings() {
        List<String> findings =
                new ArrayList<>(roster().diskFaults(self().number(), files.disks().problems()));
        if (!isStarted) {
            findings.addFirst("machine " + self().name() + " is still starting");
        }
        LogReplicas replicas = logReplicas;
        if (replicas != null) {
            findings.addAll(0, replicas.problems()); // other advice may need a running log

            replicas.pending().filter(one -> !findings.contains(one)).ifPresent(findings::add);
        }
        runKeeper.problem().ifPresent(findings::add);
        findings.addAll(linkProblems.get());
        return findings;
    }

    /** Returns what is known of the cluster within a time, also during startup. Thread-safe. */
    public ClusterStatus status(Duration timeout) throws InterruptedException {
        ClusterStatusReader reader = statusReader;
        return reader != null
                ? reader.read(timeout)
                : ClusterStatus.unknown(
                        System.currentTimeMillis(),
                        HealthVerdict.of(List.of("the log is not available yet"), findings()));
    }

    private PeerService connectToPeers() throws IOException {
        PeerService peers =
                parts.add(
                        PeerService.start(
                                config.machine(),
                                files.roster(),
                                files.shared(),
                                departure,
                                onFailure));
        Optional<RootCredentials> root = ServerEnvironment.rootCredentials(options.environment());
        try {
            if (root.isPresent() && peers.setRootCredentials(root.get())) {
                report.accept(
                        "The root credentials have changed."
                                + (roster().members().size() > 1
                                        ? " The other machines accept the earlier ones until you restart them with the new values."
                                        : ""));
            }
        } catch (OperatorException e) {
            report.accept("Warning: the earlier root credentials stay valid: " + e.getMessage());
        }
        linkProblems = peers::problems;
        return peers;
    }

    private LogReplicas startLog(PeerService peers) throws IOException {
        return parts.add(
                LogReplicas.start(
                        files.shared()
                                .certificate(new PeerIdentity(PeerRole.BROKER, self().name())),
                        files.disks(),
                        files.roster(),
                        config.machine().address().isEmpty() ? "" : MachineFiles.listenHost(config),
                        peers::replica));
    }

    /** The roles' clients and stores must not carry anything from one log into another. */
    private void stopOnNewLog() {
        CurrentLog first = roster().log();
        files.roster()
                .listen(next -> {
                    RulesRange.SUPPORTED.refusal("the cluster", next.rules()).ifPresent(onFailure);
                    if (!first.equals(CurrentLog.NONE) && !next.log().equals(first)) {
                        onFailure.accept(
                                "'cyxcloud recover' has replaced the log on another machine. Start this server again");
                    }
                });
    }

    private Optional<String> retireDisks(ProcessContext connected) {
        try {
            logUsers.add(
                    new DiskRetirements(
                            files.roster(), connected.cluster(), connected.foregroundLog()));
            return Optional.empty();
        } catch (KafkaException | LogUnavailableException e) {
            return Optional.of("the cluster map cannot be read");
        }
    }

    /** Runs on the disks' monitor, about once a second. */
    private void onRound() {
        MachineRoles running = roles;
        if (running != null) {
            running.checkDisks();
            running.checkRejoined();
        }
        disklessRounds =
                files.disks().healthy().isEmpty() && !files.disks().hasStalled()
                        ? disklessRounds + 1
                        : 0;
        if (disklessRounds == DISKLESS_ROUNDS_MAX) {
            onFailure.accept("no disk works: " + String.join("; ", files.disks().problems()));
        }
    }

    /**
     * Adds a step that recreates a file of the run directory. It runs in the background after any
     * file there was deleted, so its own may still exist. Thread-safe.
     */
    public void onRestoration(BlockingTask step) {
        runKeeper.add(step);
    }

    /** Makes the server visible to local commands. */
    private void announce() throws IOException {
        String local = MachineFiles.localAddress(config);
        String gatewayHost = MachineFiles.gatewayHost(options, config);
        CyxConfig planned = plan.shared().load();
        String certificate = planned.gateway().tlsCertificate();
        files.run()
                .announce(
                        ServerInfo.ofThisProcess(
                                files.roster().identity(),
                                local,
                                url(
                                        scheme(),
                                        gatewayHost.equals("0.0.0.0") ? local : gatewayHost,
                                        config.gateway().port()),
                                ConsoleSection.advertisedEndpoint(planned, address()).toString(),
                                certificate.isEmpty()
                                        ? ""
                                        : Path.of(certificate).toAbsolutePath().toString(),
                                consoleUrl(),
                                consoleUrl(local),
                                config.projection().jdbcUrl(),
                                config.kafka().topicPrefix(),
                                files.disks().directories().stream().map(Path::toString).toList()));
    }

    /** Before the start, the roster still has the address of the previous one. */
    private String address() {
        return ConsoleSection.certifiedHost(
                config, OwnAddress.choose(config.machine().address(), files.roster()));
    }

    private String scheme() {
        return config.gateway().tlsCertificate().isEmpty() ? "http" : "https";
    }

    private static String url(String scheme, String host, int port) {
        return "%s://%s:%d".formatted(scheme, host.contains(":") ? "[" + host + "]" : host, port);
    }

    private void stopRoles() throws InterruptedException {
        MachineRoles running = roles;
        Duration timeout =
                running == null ? ROLES_STOP_MAX : ROLES_STOP_MAX.plus(running.handoverTime());
        Thread stopping = Thread.ofPlatform().daemon().name("stop-roles").start(logUsers::close);
        if (!stopping.join(timeout)) {
            LOG.warn("the roles did not stop within {} s", timeout.toSeconds());
        }
    }

    /** Stops the roles and the log, and unlocks the disks. */
    @Override
    public void close() {
        files.disks().stopWatching();
        departure.finish();
        parts.close();
    }

    private final class Parts implements Departure.Parts {
        private final MachineRoles running;
        private final LogReplicas replicas;
        private final ProcessContext connected;

        Parts(MachineRoles running, LogReplicas replicas, ProcessContext connected) {
            this.running = running;
            this.replicas = replicas;
            this.connected = connected;
        }

        @Override
        public void stopRoles() {
            running.close();
        }

        @Override
        public void release(Disk disk) throws IOException, InterruptedException {
            running.awaitStateMoved();
            replicas.deleteDrained(disk);
        }

        @Override
        public void forgetInstance() throws InterruptedException {
            StorePurgeAgent.forget(
                    connected.foregroundLog(),
                    InstanceNames.of(roster().host(self().number()), self().ports().metadata()));
        }
    }
}
