package io.cyxcloud.machine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.core.DiskState;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineIdentity;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.format.DataFormat;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.shardstore.reconcile.DamageCheck;
import io.cyxcloud.testkit.FileDamage;
import io.cyxcloud.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskSetTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir Path root;

    private final List<DiskSet> opened = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final List<Path> metadata = new ArrayList<>();

    private record Started(DiskSet disks, RosterStore roster) {
        List<String> states() {
            return roster.self().disks().stream()
                    .map(disk -> "d" + disk.number() + " " + disk.state())
                    .toList();
        }

        void rounds(int count) throws Exception {
            for (int i = 0; i < count; i++) {
                disks.monitor()
                        .runRound(
                                PATIENCE,
                                new DiskSet.LogUse(System.nanoTime(), Map.of(), Set.of()));
            }
        }
    }

    @AfterEach
    void closeAll() {
        opened.forEach(DiskSet::close);
        opened.clear();
    }

    private DiskSet open(String... names) throws IOException {
        DiskSet disks =
                DiskSet.open(
                        Stream.of(names).map(root::resolve).toList(), metadata, ClusterSecret.NONE);
        opened.add(disks);
        return disks;
    }

    private Started start(String... names) throws IOException {
        return start(directory -> {}, names);
    }

    private Started start(DiskSet.SharedCopier copier, String... names) throws IOException {
        DiskSet disks = open(names);
        MachineIdentity identity;
        Roster roster;
        if (disks.identity().isPresent()) {
            identity = disks.identity().get();
            roster = disks.storedRoster();
        } else {
            identity = new MachineIdentity(UUID.randomUUID(), 1, disks.reserveMachineId(List.of()));
            roster =
                    Roster.of(
                            identity.cluster(),
                            MachineEntry.of(
                                    1, identity.id(), "127.0.0.1", new PortBlock(17_000), 1));
        }
        RunDirectory run =
                RunDirectory.create(
                        Map.of("RUNTIME_DIRECTORY", root.resolve("run").toString()), identity.id());
        RosterStore store = RosterStore.open(disks, run, identity, roster);
        disks.activate(store, copier);
        disks.listen(
                new DiskSet.Listener() {
                    @Override
                    public void added(Disk disk) {
                        events.add("added " + disk.name());
                    }

                    @Override
                    public void failed(Disk disk, String reason) {
                        events.add("failed " + disk.name());
                    }
                });
        return new Started(disks, store);
    }

    private Started restart(String... names) throws IOException {
        closeAll();
        return start(names);
    }

    private Map<Path, String> tree() throws IOException {
        Map<Path, String> tree = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                tree.put(path, Files.size(path) + " " + Files.getLastModifiedTime(path));
            }
        }
        return tree;
    }

    private void assertRejected(String message, String... names) throws IOException {
        Map<Path, String> before = tree();
        assertThatThrownBy(() -> open(names))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining(message);
        assertThat(tree()).isEqualTo(before);
    }

    @Test
    @Tag("faults") // Only root can give a file away.
    void rootDoesNotTakeOverAnotherUsersDisk() throws IOException {
        Path theirs = Files.createDirectory(root.resolve("theirs"));
        Files.setAttribute(theirs, "unix:uid", 65_534);
        assertThatThrownBy(() -> open("a", "theirs/b"))
                .hasMessageContaining("could replace the files");
        assertThat(root.resolve("a")).doesNotExist();
        var _ = start("a", "b");
        closeAll();
        Files.setAttribute(root.resolve("b").resolve(DiskLabel.FILE_NAME), "unix:uid", 65_534);
        assertThatThrownBy(() -> open("a", "b"))
                .isInstanceOf(OperatorException.class)
                .hasMessageContaining("run the command as that user");
    }

    @Test
    void disksKeepTheirNumbersWhenOrderAndPathsChange() throws IOException {
        Files.createDirectories(root.resolve("a/lost+found"));
        start("a", "b");
        closeAll();
        Files.move(root.resolve("a"), root.resolve("c"));
        Started again = start("b", "a", "c");
        assertThat(again.disks.healthy())
                .extracting(Disk::root)
                .containsExactly(root.resolve("c"), root.resolve("b"), root.resolve("a"));
        assertThat(again.states()).containsExactly("d1 ACTIVE", "d2 ACTIVE", "d3 ACTIVE");
    }

    @Test
    void wrongDirectoriesAreRejectedAndLeftUntouched() throws IOException {
        start("a", "b");
        Started other = start("other");
        assertRejected("in use by another process", "new", "a");
        closeAll();
        Files.writeString(Files.createDirectory(root.resolve("photos")).resolve("cat.jpg"), "x");
        Files.createSymbolicLink(root.resolve("link"), root.resolve("a"));
        DiskLabel label = DiskLabel.read(root.resolve("a"));
        label.write(Files.createDirectory(root.resolve("copy")));
        MachineIdentity second =
                new MachineIdentity(label.machine().cluster(), 2, other.roster.identity().id());
        new DiskLabel(label.format(), second, 1, UUID.randomUUID())
                .write(Files.createDirectory(root.resolve("second")));
        new DiskLabel(1, label.machine(), 3, UUID.randomUUID())
                .write(Files.createDirectory(root.resolve("old")));
        assertRejected("different clusters", "new", "a", "other");
        assertRejected("different machines", "a", "second");
        assertRejected("one is a copy", "a", "copy");
        assertRejected("listed twice", "a", "b/../a");
        assertRejected("listed twice", "a", "link");
        assertRejected("is inside", "a", "a/new");
        assertRejected("contains 'cat.jpg'", "new", "photos");
        assertRejected("is not a directory", "photos/cat.jpg");
        Files.createDirectories(root.resolve("minio/.minio.sys"));
        assertRejected("'cyxcloud migrate'", "new", "a", "minio");
        assertRejected("has data format 1", "a", "old");
    }

    @Test
    void aNewerLabelIsNotReplacedByItsSpareCopy() throws IOException {
        start("a", "b");
        closeAll();
        Files.writeString(
                root.resolve("b/cluster/roster.json"),
                CheckedJson.encode(Map.of("machines", List.of(Map.of("state", "LATER")))));
        assertRejected("has a roster from a newer version", "new", "a", "b");
        Files.writeString(root.resolve("b/disk.json"), CheckedJson.encode(Map.of("format", 999)));
        assertRejected("has layout format 999 from a newer version", "new", "a", "b");
    }

    @Test
    void fieldsOfALaterVersionAreNotDamage() throws IOException {
        Disk disk = start("a").disks.healthy().getFirst();
        closeAll();
        for (Path file : List.of(root.resolve("a/disk.json"), disk.rosterFile())) {
            Files.writeString(
                    file,
                    CheckedJson.encode(CheckedJson.verify(Files.readString(file)).put("added", 1)));
        }
        assertThat(start("a").disks.healthy()).containsExactly(disk);
        assertThat(root.resolve("a/disk.json")).content().contains("added");
    }

    @Test
    void aFileAtThePathOfADiskFailsOnlyThatDisk() throws IOException {
        start("a", "b");
        closeAll();
        DirectoryTree.delete(root.resolve("a"));
        Files.writeString(root.resolve("a"), "text");
        assertThat(start("a", "b").states()).containsExactly("d1 FAILED", "d2 ACTIVE");
        assertThat(root.resolve("a")).hasContent("text");
    }

    @Test
    void aDiskKeepsItsRole() throws Exception {
        metadata.add(root.resolve("ssd"));
        assertRejected("listed twice", "a", "ssd");
        Started machine = start("a", "b");
        DirectoryTree.delete(root.resolve("ssd"));
        machine.rounds(3);
        assertThat(machine.disks.forMetadata()).map(Disk::number).containsExactly(4);
        assertThat(machine.disks.forShards()).map(Disk::number).containsExactly(1, 2);

        metadata.add(root.resolve("b"));
        assertThatThrownBy(() -> restart("a")).hasMessageContaining("without --metadata-dir");
        metadata.clear();
        assertThatThrownBy(() -> restart("a", "ssd")).hasMessageContaining("with --metadata-dir");
        assertThat(restart("a", "b").states()).endsWith("d3 REPLACED", "d4 FAILED");
    }

    @Test
    void aSecondMetadataDirectoryOnAFileSystemIsNotUsed() throws IOException {
        Path ssd = Files.createTempDirectory(Path.of("/dev/shm"), "ssd");
        try {
            metadata.addAll(List.of(ssd.resolve("1"), ssd.resolve("2")));
            Started machine = start("a");
            assertThat(machine.states()).containsExactly("d1 ACTIVE", "d2 ACTIVE");
            assertThat(machine.disks.problems()).singleElement().asString().contains("shares a");
        } finally {
            DirectoryTree.delete(ssd);
        }
    }

    @Test
    void anUnlistedOrDamagedDiskHasFailedAndMayReturn() throws IOException {
        start("a", "b");
        assertThat(restart("b").states()).containsExactly("d1 FAILED", "d2 ACTIVE");
        Files.writeString(root.resolve("a/cluster/roster.json"), "damaged");
        Started both = restart("a", "b");
        assertThat(both.states()).containsExactly("d1 ACTIVE", "d2 ACTIVE");
        assertThat(RosterFile.read(root.resolve("a/cluster/roster.json")))
                .isEqualTo(both.roster.current());
        Files.writeString(root.resolve("a/disk.json"), "damaged");
        deleteSpareLabel("a");
        assertThat(restart("a", "b").states()).containsExactly("d1 FAILED", "d2 ACTIVE");
        closeAll();
        assertRejected("cannot be read", "a", "new");
    }

    @Test
    void aDeletedDirectoryIsReplacedWhileRunning() throws Exception {
        Started machine = start("a", "b");
        Disk old = machine.disks.healthy().getFirst();
        DirectoryTree.delete(old.root());
        Files.createDirectories(old.log()); // as a role does that has not stopped yet
        machine.rounds(1);
        assertThat(machine.states()).containsExactly("d1 FAILED", "d2 ACTIVE");
        machine.rounds(1);
        assertThat(machine.states()).containsExactly("d1 REPLACED", "d2 ACTIVE", "d3 ACTIVE");
        assertThat(events).containsExactly("failed m1-d1", "added m1-d3");
        assertThat(old.log()).doesNotExist();
    }

    @Test
    void disksThatWereReplacedBeforeTheirRepairCanReturn() throws Exception {
        Started machine = start("a", "b", "c");
        for (String name : List.of("a", "b")) {
            Files.move(root.resolve(name), root.resolve(name + "-old"));
            machine.rounds(3);
        }
        assertThat(machine.states())
                .containsExactly(
                        "d1 REPLACED", "d2 REPLACED", "d3 ACTIVE", "d4 ACTIVE", "d5 ACTIVE");

        Started again = restart("a", "b", "c", "b-old");
        assertThat(again.states())
                .containsExactly("d1 REPLACED", "d2 ACTIVE", "d3 ACTIVE", "d4 ACTIVE", "d5 ACTIVE");

        again.roster.updateSelf(
                self -> self.withDisk(1, disk -> disk.withState(DiskState.RETIRED)));
        RosterFile.write(
                root.resolve("a-old/cluster/roster.json"),
                again.roster.current().withNewLog("forged"));
        Started refusing = restart("a", "b", "c", "a-old");
        assertThat(refusing.disks.problems())
                .singleElement()
                .asString()
                .contains("retired disk m1-d1");
        assertThat(refusing.roster.current().toString()).doesNotContain("forged");
    }

    @Test
    void aDiskCannotPoseAsAnAbsentOne() throws Exception {
        RosterStore roster = start("a", "b", "c").roster;
        closeAll();
        deleteSpareLabel("a");
        new DiskLabel(
                        DataFormat.LAYOUT.version(),
                        roster.identity(),
                        2,
                        roster.self().disk(2).orElseThrow().id())
                .write(root.resolve("a"));
        assertThatThrownBy(() -> start("a", "c")).hasMessageContaining("no such disk");
    }

    @Test
    void noDiskIsReplacedWhileSeveralAreMissing() throws Exception {
        start("a", "b", "c");
        closeAll();
        Files.move(root.resolve("a"), root.resolve("a-away"));
        DirectoryTree.delete(root.resolve("b"));

        Started machine = start("a", "b", "c");
        machine.rounds(4);
        assertThat(machine.states()).containsExactly("d1 FAILED", "d2 FAILED", "d3 ACTIVE");
        assertThat(machine.disks.problems()).hasSize(2).allMatch(p -> p.contains("m1-d1, m1-d2"));

        Files.move(root.resolve("a-away"), root.resolve("a"));
        machine.rounds(4);
        assertThat(machine.states())
                .containsExactly("d1 ACTIVE", "d2 REPLACED", "d3 ACTIVE", "d4 ACTIVE");
    }

    @Test
    void anEmptyDiskIsNoProblemIfTheStartDeclaresTheMissingOnesLost() throws Exception {
        start("a", "b", "c");
        closeAll();
        DirectoryTree.delete(root.resolve("a"));
        DirectoryTree.delete(root.resolve("b"));

        Started machine = start("a", "b", "c");
        assertThat(machine.disks.problems()).isEmpty();
        machine.roster.updateSelf(self ->
                self.withDisk(1, disk -> disk.withState(DiskState.RETIRED))
                        .withDisk(2, disk -> disk.withState(DiskState.RETIRED)));
        machine.rounds(4);

        assertThat(machine.disks.problems()).isEmpty();
        assertThat(events).containsExactly("added m1-d4", "added m1-d5");
    }

    @Test
    void noDiskIsAddedWhileSeveralAreMissing() throws Exception {
        start("a", "b", "c");
        closeAll();
        Files.createDirectory(root.resolve("new"));

        Started machine = start("c", "new");
        machine.rounds(4);
        assertThat(machine.states()).containsExactly("d1 FAILED", "d2 FAILED", "d3 ACTIVE");
        assertThat(machine.disks.problems()).singleElement().asString().contains("remove --lost");
    }

    @Test
    void aDiskThatLostBothLabelsIsNotFormatted() throws Exception {
        Started machine = start("a", "b");
        Disk disk = machine.disks.healthy().getFirst();
        DataFormat.SHARDS.require(disk.shards());
        Files.delete(disk.root().resolve(DiskLabel.FILE_NAME));
        deleteSpareLabel("a");
        machine.rounds(4);
        assertThat(machine.states()).containsExactly("d1 FAILED", "d2 ACTIVE");
        assertThat(disk.shards().resolve(DataFormat.SHARDS.fileName())).exists();
    }

    private void deleteSpareLabel(String name) throws IOException {
        try (var spares = Files.newDirectoryStream(root.resolve(name), "label_*")) {
            Files.delete(spares.iterator().next());
        }
    }

    @Test
    void aDiskWithDamageInEveryFileIsRepairedAndMarkedAsSuspect() throws Exception {
        Random random = new Random(Seeds.next());
        Started machine = start("a", "b");
        Disk disk = machine.disks.healthy().getFirst();
        for (FileDamage damage : FileDamage.values()) {
            for (boolean restarts : List.of(true, false)) {
                for (Path file : FileDamage.filesIn(disk.root())) {
                    damage.apply(file, random);
                }
                machine = restarts ? restart("a", "b") : machine;
                machine.rounds(3);
                assertThat(machine.states()).containsExactly("d1 ACTIVE", "d2 ACTIVE");
                assertThat(Disk.in(disk.root())).contains(disk);
                assertThat(DiskSet.readRoster(disk)).contains(machine.roster.current());
                assertThat(Files.deleteIfExists(disk.shards().resolve(DamageCheck.MARKER)))
                        .isTrue();
            }
        }
    }

    @Test
    void aDamagedDiskOfAnotherClusterIsNotAdopted() throws IOException {
        start("a", "b");
        start("other");
        closeAll();
        DirectoryTree.delete(root.resolve("a"));
        Files.move(root.resolve("other"), root.resolve("a"));
        Files.writeString(root.resolve("a/disk.json"), "damaged");
        assertRejected("different clusters", "a", "b");
    }

    @Test
    void aWriteStopsWaitingForADiskThatIsOutOfService() {
        assertThatThrownBy(() -> DiskCalls.await(new CompletableFuture<>(), () -> false))
                .hasMessage("it is out of service");
    }

    @Test
    void aReportedDiskIsTriedAgainLater() throws Exception {
        Started machine = start("a", "b");
        machine.disks.reportFailure(machine.disks.healthy().getFirst(), "I/O error");
        machine.rounds(5);
        assertThat(machine.states()).containsExactly("d1 FAILED", "d2 ACTIVE");
        machine.rounds(15);
        assertThat(events).containsExactly("failed m1-d1", "added m1-d1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSlowDiskLeavesIfTheLogCanDoWithoutItAndSoonerIfItWaits(boolean isAwaited)
            throws IOException {
        // A disk is compared only with those on other file systems.
        Path other = Files.createTempDirectory(Path.of("/dev/shm"), "slow");
        try {
            DiskMonitor monitor = start("a", "b", other.toString()).disks.monitor();
            Set<DiskName> quick = Set.of(new DiskName(1, 1));
            Set<DiskName> slow = Set.of(new DiskName(1, 3));
            long syncMs = isAwaited ? WritePace.LOG_SLOW_MS : WritePace.VERY_SLOW_MS;
            Map<DiskName, Long> awaited = Map.of(new DiskName(1, isAwaited ? 3 : 1), 0L);
            slowDownLastDisk(
                    monitor, WritePace.LOG_SLOW_MS, new DiskSet.LogUse(0, Map.of(), quick));
            slowDownLastDisk(monitor, syncMs, new DiskSet.LogUse(0, awaited, slow));
            assertThat(events).isEmpty();
            monitor.judgePace(monitor.filled().getLast(), new DiskSet.LogUse(0, awaited, quick));
            assertThat(events).containsExactly("failed m1-d3");
        } finally {
            closeAll();
            DirectoryTree.delete(other);
        }
    }

    @Test
    void aDiskOfABusyLogSyncsInEveryRoundAndReportsItsReplicasTimes() throws Exception {
        DiskSet disks = start("a", "b").disks;
        WritePace pace = disks.monitor().filled().getFirst().pace();
        long earlierMs = WritePace.VERY_SLOW_MS - 1;
        Map<DiskName, Long> awaited = Map.of(new DiskName(1, 1), 60_000L);
        for (int round = 0; round < WritePace.SLOW_SYNCS + WritePace.QUICK_SYNCS; round++) {
            if (round == WritePace.SLOW_SYNCS) {
                pace.onWritten(true, earlierMs);
            }
            disks.monitor().runRound(PATIENCE, new DiskSet.LogUse(round, awaited, Set.of()));
        }
        assertThat(disks.logSyncs().peakMs()).isNotEqualTo(earlierMs);
        assertThat(disks.logSyncs().sustainedMs()).isEqualTo(60_000);
    }

    private static void slowDownLastDisk(DiskMonitor monitor, long syncMs, DiskSet.LogUse log) {
        Bay slow = monitor.filled().getLast();
        for (int i = 0; i < WritePace.SLOW_SYNCS; i++) {
            for (Bay bay : monitor.filled()) {
                bay.pace().onWritten(true, bay.equals(slow) ? syncMs : 1);
            }
            monitor.judgePace(slow, log);
        }
    }

    @Test
    void anEmptyMountPointIsNeverWritten() throws Exception {
        Started machine = start("a", "b");
        Path a = root.resolve("a");
        String point = a.toRealPath().toString();
        machine.roster.updateSelf(
                self -> self.withDisk(1, disk -> disk.withLocation("other", disk.path(), point)));
        List<DiskEntry> remembered = machine.roster.self().disks();
        closeAll();
        DirectoryTree.delete(a);
        Files.createDirectory(a);
        Started again = start("a", "b");
        again.rounds(4);
        assertThat(again.states()).containsExactly("d1 FAILED", "d2 ACTIVE");
        assertThat(again.disks.problems()).singleElement().asString().contains("is not mounted");
        assertThatThrownBy(() -> open("a").reserveMachineId(remembered))
                .hasMessageContaining("is not mounted");
        assertThat(a).isEmptyDirectory();
    }

    @Test
    void aMountPointInFstabMustBeMounted() {
        Mount onRoot = new Mount(Path.of("/mnt/d 1/data"), "fs", Path.of("/"));
        List<String> fstab =
                List.of("# /dev/x /mnt ext4", "/dev/a / ext4", "/dev/b /mnt/d\\0401 xfs");
        assertThat(onRoot.missing(fstab, List.of("/dev/a / ext4"))).contains(Path.of("/mnt/d 1"));
        assertThat(onRoot.missing(fstab, fstab)).isEmpty();
    }

    @Test
    void anInterruptedFirstStartIsRepeatedWithTheSameMachineId() throws IOException {
        UUID id = open("a", "b").reserveMachineId(List.of());
        closeAll();
        assertThatThrownBy(() ->
                        start(
                                directory -> {
                                    throw new IOException("crash");
                                },
                                "a",
                                "b"))
                .hasMessageContaining("crash");
        Started machine = restart("b", "a");
        assertThat(machine.roster.identity().id()).isEqualTo(id);
        assertThat(machine.states()).containsExactly("d1 ACTIVE", "d2 ACTIVE");
        for (Disk disk : machine.disks.healthy()) {
            assertThat(disk.shared().resolve(Disk.RESERVED_ID)).doesNotExist();
        }
    }

    @Test
    void aRunDirectoryThatOthersCanWriteIsRejected() throws IOException {
        Path base = Files.createDirectory(root.resolve("run"));
        Files.setPosixFilePermissions(base, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertThatThrownBy(() -> start("a")).hasMessageContaining("writable by others");
    }
}
