package io.cyxcloud.cli.recovery;

import io.cyxcloud.backup.files.DiskBackup;
import io.cyxcloud.backup.files.OfflineDisks.Owners;
import io.cyxcloud.backup.format.BackupStore;
import io.cyxcloud.backup.format.core.LogId;
import io.cyxcloud.backup.reconcile.LostChanges;
import io.cyxcloud.cli.options.BrokerOptions;
import io.cyxcloud.cli.options.ServerOptions;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.log.LogUnavailableException;
import io.cyxcloud.events.value.DiskEndpoint;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskLabel;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterCopies;
import io.cyxcloud.machine.log.ForeignReplicas;
import io.cyxcloud.machine.peer.OwnAddress;
import io.cyxcloud.runtime.config.ConfigLoader;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.server.machine.Machine;
import io.cyxcloud.server.machine.MachineOptions;
import io.cyxcloud.server.machine.Recovery;
import io.cyxcloud.server.machine.ServerEnvironment;
import io.cyxcloud.tools.archive.ArchiveLocation;
import io.cyxcloud.tools.restore.LogRecovery;
import io.cyxcloud.tools.restore.LogRecovery.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Inspects what is left of the log, explains how it can be recovered, and asks. */
@Command(
        name = "recover",
        description = "Recover the metadata after the log was lost or damaged.",
        footer = {
            "It inspects what is left, prints its plan and asks.",
            "Without DIR, --from and --disk, it checks the running cluster. If the log has lost"
                    + " records, it rebuilds the metadata from those that remain.",
            "Otherwise it builds a new log from the backup on the disks, or from an export. Stop"
                    + " the cluster first. Separate roles need new, empty brokers, which the disks"
                    + " must not reach until it has finished.",
            "If it is interrupted, run it again. A new log then needs --damaged on servers, and"
                    + " otherwise new brokers.",
            "Examples:",
            "  cyxcloud recover",
            "  cyxcloud recover /mnt/d1 /mnt/d2 /mnt/d3 /mnt/d4",
            "  cyxcloud recover /mnt/d* --from /backup/log",
            "  cyxcloud recover --from /backup/log --dry-run",
            "  cyxcloud recover /mnt/disk-* --disk-count 14 --key-file master.key --config operator.yaml",
            "Exit code: 0 on success, 1 on failure or if --dry-run finds a damaged backup file."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RecoverCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(
            paramLabel = "DIR",
            arity = "0..*",
            description =
                    "Disks of stopped servers. With separate roles, the data directories of stopped disk processes, or their parents.")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "LOCATION",
            description = "Restore what 'log export' wrote there, instead of the disks' backup.")
    private @Nullable String export;

    @Option(
            names = "--disk",
            paramLabel = "ID=HOST:PORT",
            description = "Read from this running disk process instead. Repeat it for every disk.")
    private Map<String, String> nodes = new LinkedHashMap<>();

    @Option(
            names = "--disk-count",
            paramLabel = "N",
            description =
                    "The number of disk processes that the cluster had, including lost ones. Needed"
                            + " to read the disks of separate roles.")
    private @Nullable Integer diskCount;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The gateways' key file. Default: ingest.keyFile.")
    private @Nullable Path keyFile;

    @Option(
            names = "--lost",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Do without this disk, or a server's machine, such as m1-d2 or m2. Servers remove it for good."
                            + " Needed for each disk that cannot be read completely.")
    private List<String> lost = new ArrayList<>();

    @Option(
            names = "--damaged",
            description =
                    "Set aside the log replicas of servers, and add their intact records to the backup's.")
    private boolean isDamaged;

    @Option(
            names = "--log",
            paramLabel = "ID",
            description = "The log to restore, if the command reports several.")
    private @Nullable String log;

    @Option(
            names = "--accept-loss",
            description =
                    "Continue although a backup has, or may have, changes that are not restored.")
    private boolean acceptsLoss;

    @Option(
            names = "--force",
            description = "Rebuild a running cluster even if no loss was detected.")
    private boolean force;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description =
                    "Write a running cluster's lost changes to this new file. Default:"
                            + " lost-changes-TIME.jsonl in the current directory.")
    private @Nullable Path report;

    @Option(
            names = "--dry-run",
            description =
                    "Only verify, and print the plan. For a running cluster, also print the lost"
                            + " changes as JSON lines.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Skip the confirmation.")
    private boolean yes;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Mixin private BrokerOptions broker;

    /** Starts the brokers, and returns the directories of the replicas that they replace. */
    private interface Brokers {
        List<Path> start() throws IOException, InterruptedException;
    }

    @Override
    public Integer call() throws InterruptedException {
        directories.forEach(Disk::requireReadable);
        boolean isOfServers = directories.stream().anyMatch(DiskLabel::existsIn);
        if (!lost.isEmpty() && !readsDisks()) {
            throw new OperatorException("--lost needs the other disks, or --disk");
        }
        if (diskCount != null && (diskCount < 1 || isOfServers || !readsDisks())) {
            throw new OperatorException(
                    "--disk-count needs a positive number, and the disks of separate roles");
        }
        if (isDamaged && !isOfServers) {
            throw new OperatorException(
                    "--damaged applies only to servers: list all their disks, as in"
                            + " 'cyxcloud recover --damaged /mnt/d1 /mnt/d2'");
        }
        boolean isRunning = !readsDisks() && export == null;
        if (isRunning && log != null) {
            throw new OperatorException("--log needs disks, --from or --disk");
        }
        if (!isRunning && (force || report != null)) {
            throw new OperatorException("--force and --report apply only to a running cluster");
        }
        if (!directories.isEmpty() && !nodes.isEmpty()) {
            throw new OperatorException("specify either directories or --disk, not both");
        }
        try {
            keyFile = keyFile == null ? null : ServerOptions.readableKeyFile(keyFile);
            if (isRunning) {
                recoverRunning();
            } else if (isOfServers) {
                recoverServer();
            } else {
                recoverRoles();
            }
            return 0;
        } catch (LogUnavailableException | KafkaException | IOException e) {
            throw new OperatorException(
                    "the recovery did not finish: " + OperatorException.describe(e), e);
        }
    }

    private boolean readsDisks() {
        return !directories.isEmpty() || !nodes.isEmpty();
    }

    private void recoverRunning() throws IOException, InterruptedException {
        try {
            var _ = broker.awaitBroker("recover");
        } catch (OperatorException e) {
            throw new OperatorException(
                    e.getMessage() + ". If the cluster cannot start, stop it, and list its disks",
                    e);
        }
        CyxConfig config = withKeyFile(broker.loader("recover")).load();
        if (dryRun) {
            long count =
                    LostChanges.find(
                            config.kafka(), line -> Terminal.print(spec, line), this::progress);
            progress("%,d lost changes found".formatted(count));
        }
        new Reconciliation(config, report, force, acceptsLoss, this::progress)
                .run(this::approve)
                .ifPresent(result -> Terminal.printResult(spec, json && !dryRun, result));
    }

    private void recoverRoles() throws IOException, InterruptedException {
        for (Path directory : directories) {
            requireNoServerDisks(directory);
        }
        CyxConfig config = withKeyFile(broker.loader("recover")).load();
        Brokers brokers =
                () -> {
                    var _ = broker.awaitBroker("recover");
                    return List.of();
                };
        try (DiskBackup backup =
                nodes.isEmpty()
                        ? DiskBackup.ofDisks(
                                config, directories, Owners.RECORDED, dryRun, this::progress)
                        : DiskBackup.ofRunning(config, endpoints())) {
            String next = "delete the data directory of each repair role, and start all roles.";
            var members = Members.ofSeparateRoles(lostDisks(), diskCount == null ? 0 : diskCount);
            restore(config, backup, List.of(), members, brokers)
                    .ifPresent(result -> announce(result, next));
        }
    }

    private static void requireNoServerDisks(Path parent) throws IOException {
        if (Files.isDirectory(parent)) {
            try (Stream<Path> children = Files.list(parent)) {
                if (children.anyMatch(DiskLabel::existsIn)) {
                    throw new OperatorException(
                            "%1$s holds the disks of a server. List each of them, as in 'cyxcloud recover %1$s/d1 %1$s/d2'"
                                    .formatted(parent));
                }
            }
        }
    }

    /** Restores into new replicas on the machine of the first disk. */
    private void recoverServer() throws IOException, InterruptedException {
        List<Disk> disks = new ArrayList<>();
        List<Path> unlabelled = new ArrayList<>();
        directories.forEach(
                path -> Disk.in(path).ifPresentOrElse(disks::add, () -> unlabelled.add(path)));
        if (!unlabelled.isEmpty()) {
            throw new OperatorException(
                    "no intact disk.json in %s. Mount each disk that is missing, and omit new or damaged ones"
                            .formatted(unlabelled));
        }
        var copies = new RosterCopies(ServerEnvironment.clusterSecret(System.getenv()));
        MachineIdentity first = disks.getFirst().label().machine();
        Roster known =
                copies.merge(
                        disks.stream()
                                .filter(disk ->
                                        disk.label().machine().cluster().equals(first.cluster()))
                                .toList());
        MachineEntry self = known.machine(first.number()).orElseThrow();
        // The S3 port is never opened, but the roster keeps it.
        ConfigLoader settings =
                broker.settings().setIfAbsent("gateway.port", String.valueOf(self.s3Port()));
        if (OwnAddress.isOwn(self.address())) { // the server may have been restricted to it
            settings = settings.setIfAbsent("machine.address", self.address());
        }
        List<Path> forShards = new ArrayList<>();
        List<Path> forMetadata = new ArrayList<>();
        for (Disk disk : disks) {
            if (disk.label().machine().equals(first)) {
                boolean metadataOnly =
                        self.disk(disk.number()).filter(DiskEntry::metadataOnly).isPresent();
                (metadataOnly ? forMetadata : forShards).add(disk.root());
            }
        }
        Recovery recovery = new Recovery(disks, lost, isDamaged);
        List<Disk> members = recovery.members(known);
        if (!members.contains(disks.getFirst())) {
            throw new OperatorException(
                    disks.getFirst() + " has left the cluster. List another disk first");
        }
        disks.stream()
                .filter(disk -> !members.contains(disk))
                .forEach(disk ->
                        progress(disk + " has left the cluster, so only its shards are used"));
        if (dryRun) {
            // Opening the machine would update the roster and the keys on its disks.
            try (DiskSet locked = DiskSet.open(forShards, forMetadata, copies.secret())) {
                recovery.check(locked.storedRoster(), copies, self.number());
                Path keys =
                        keyFile != null
                                ? keyFile
                                : ServerOptions.readableKeyFile(
                                        members.stream().map(Disk::keyFile).toList());
                CyxConfig config =
                        settings.set("ingest.keyFile", keys.toString(), "recover").load();
                Roster roster = locked.storedRoster();
                var holders = recovery.backupHolders(roster, copies);
                var _ = restoreServer(config, disks, members, roster, holders, List::of);
            }
            return;
        }
        MachineOptions options =
                new MachineOptions(
                        settings, forShards, forMetadata, "", "", false, System.getenv());

        try (Machine machine = Machine.openForRecovery(options, this::progress)) {
            recovery.check(machine.roster(), copies, self.number());
            CyxConfig config = withKeyFile(machine.operatorConfig()).load();

            Brokers brokers =
                    () -> {
                        machine.startEmptyLog(recovery);
                        return ForeignReplicas.directories(members, machine.roster());
                    };
            var holders = recovery.backupHolders(machine.roster(), copies);
            var result = restoreServer(config, disks, members, machine.roster(), holders, brokers);
            if (result.isPresent()) {
                machine.finishRecovery();
                announce(result.get(), "start 'cyxcloud server' on every machine.");
            }
        }
    }

    private Optional<LogRecovery.Report> restoreServer(
            CyxConfig config,
            List<Disk> disks,
            List<Disk> members,
            Roster roster,
            Map<DiskId, Boolean> holders,
            Brokers brokers)
            throws IOException, InterruptedException {
        List<Path> replicas =
                isDamaged
                        ? ForeignReplicas.all(members)
                        : ForeignReplicas.directories(members, roster);
        if (!dryRun) {
            LogRecovery.replayJournals(replicas);
        }
        try (DiskBackup backup = LogRecovery.backupOn(config, disks, dryRun, this::progress)) {
            return restore(config, backup, replicas, Members.ofRoster(holders), brokers);
        }
    }

    /** Returns empty after a dry run. */
    private Optional<LogRecovery.Report> restore(
            CyxConfig config,
            DiskBackup onDisks,
            List<Path> replicas,
            Members members,
            Brokers brokers)
            throws IOException, InterruptedException {
        LogRecovery recovery =
                new LogRecovery(
                        config.kafka(),
                        backups(config, onDisks),
                        replicas,
                        wantedLog(),
                        acceptsLoss,
                        this::progress);
        LogRecovery.Report plan = recovery.preview(members);
        if (!dryRun) {
            recovery.requireCertain();
        }
        if (plan.recoveryPointMs() == 0 && !isDamaged) {
            throw new OperatorException(
                    "these disks have no backup, only replicas of an earlier log. List all disks,"
                            + " or add --damaged to restore that log");
        }
        String giveUp =
                members.hasRoster()
                        ? "remove %s for good, and "
                        : "do without the unread shards of %s, and ";
        String effects =
                (isDamaged ? "set the log's replicas aside, and " : "")
                        + (lost.isEmpty() ? "" : giveUp.formatted(String.join(", ", lost)));
        if (!approve(effects + "build a new log with:\n" + plan)) {
            if (json) {
                Terminal.print(spec, EventJson.render(plan));
            }
            if (!plan.damage().isEmpty()) {
                throw new OperatorException("files are damaged, but the plan does not need them");
            }
            return Optional.empty();
        }
        return Optional.of(recovery.run(brokers.start()));
    }

    private void announce(LogRecovery.Report result, String nextStep) {
        Terminal.print(spec, json ? EventJson.render(result) : "Restored:\n" + result);
        progress(
                "The shards of lost writes are deleted after 8 days. Until then,"
                        + " 'cyxcloud salvage' can read them, and purges wait for them.");
        progress("Next: " + nextStep);
    }

    private List<BackupStore> backups(CyxConfig config, DiskBackup onDisks) throws IOException {
        List<BackupStore> backups = new ArrayList<>();
        if (export != null) {
            backups.add(ArchiveLocation.open(export, config));
        }
        if (readsDisks()) {
            backups.add(onDisks);
            int count = onDisks.unreadableCount();
            if (count > 0) {
                progress(
                        Plural.of(count, "file has", "files have")
                                + " too few shards to be read. Such files are unfinished writes,"
                                + " unless disks are missing: check the recovery point");
            }
        }
        return backups;
    }

    /** Prints a plan, and asks. Returns false in a dry run, and throws if the operator declines. */
    private boolean approve(String plan) {
        progress("Plan: " + plan);
        if (!dryRun && !yes && !Terminal.confirm("Continue")) {
            throw new OperatorException("nothing was recovered");
        }
        return !dryRun;
    }

    private @Nullable LogId wantedLog() {
        if (log == null) {
            return null;
        }
        String problem = "--log: expected an id such as 000001-NAME, not " + log;
        return LogId.parse(log).orElseThrow(() -> new OperatorException(problem));
    }

    private ConfigLoader withKeyFile(ConfigLoader loader) {
        return keyFile == null
                ? loader
                : loader.set("ingest.keyFile", keyFile.toString(), "--key-file");
    }

    private Set<DiskId> lostDisks() {
        try {
            return lost.stream().map(DiskId::new).collect(Collectors.toSet());
        } catch (IllegalArgumentException e) {
            throw new OperatorException("--lost: " + e.getMessage(), e);
        }
    }

    private Map<DiskId, DiskEndpoint> endpoints() {
        Map<DiskId, DiskEndpoint> endpoints = new HashMap<>();
        try {
            nodes.forEach((id, at) -> endpoints.put(new DiskId(id), DiskEndpoint.parse(at)));
        } catch (IllegalArgumentException e) {
            throw new OperatorException("--disk: " + e.getMessage(), e);
        }
        return endpoints;
    }

    private void progress(String line) {
        Terminal.note(spec, line);
    }
}
