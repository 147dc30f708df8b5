package io.cyxcloud.machine.log;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.kafka.broker.BrokerDirectory;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the replicas of a log that {@code recover} has replaced. They may hold acknowledged writes
 * that the backup lacked, so only the operator deletes them. Blocking; the replica must not be
 * running.
 */
public final class ForeignReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignReplicas.class);
    private static final String SUFFIX = ".set-aside-";

    private ForeignReplicas() {}

    /** Returns whether a disk has a replica of the current log, or one that cannot be read. */
    public static boolean hasCurrent(Disk disk, Roster roster) {
        try {
            return new BrokerDirectory(disk.log()).clusterId().isPresent()
                    && !isForeign(disk, roster);
        } catch (IOException e) {
            return true; // its replica reports the error
        }
    }

    /** Returns whether a disk has such a replica, and the roster allows its use. */
    static boolean hasUsable(Disk disk, Roster roster) {
        return disk.holdsLog(roster) && hasCurrent(disk, roster);
    }

    /** Describes the replicas that were set aside on a disk, one per line. */
    public static List<String> warnings(Disk disk) {
        return kept(disk).stream().map(ForeignReplicas::describe).toList();
    }

    /**
     * Returns the disks' replicas of all logs but the current one, whether or not they are renamed.
     */
    public static List<Path> directories(List<Disk> disks, Roster roster) throws IOException {
        List<Path> directories = new ArrayList<>();
        for (Disk disk : disks) {
            directories.addAll(kept(disk));
            if (isForeign(disk, roster)) {
                directories.add(disk.log());
            }
        }
        return directories;
    }

    /** Returns the disks' replicas of all logs, those that were set aside first. */
    public static List<Path> all(List<Disk> disks) {
        return Stream.concat(
                        disks.stream().flatMap(disk -> kept(disk).stream()),
                        disks.stream().map(Disk::log).filter(Files::isDirectory))
                .toList();
    }

    private static List<Path> kept(Disk disk) {
        return Stream.ofNullable(disk.log().resolveSibling(".").toFile().list())
                .flatMap(Arrays::stream)
                .filter(name -> name.contains(SUFFIX))
                .sorted()
                .map(disk.log()::resolveSibling)
                .toList();
    }

    /** Renames a disk's replica if it belongs to another log. */
    static void setAside(Disk disk, Roster roster) throws IOException {
        if (isForeign(disk, roster)) {
            keep(disk);
            warnings(disk).forEach(LOG::warn);
        }
    }

    /** Renames a disk's replica, if it has one, so that it is neither started nor deleted. */
    static void keep(Disk disk) throws IOException {
        if (Files.exists(disk.log())) {
            int number = 1;
            while (Files.exists(aside(disk, number))) {
                number++;
            }
            DurableFiles.move(disk.log(), aside(disk, number));
            LOG.info("set aside the log replica on {} as {}", disk.name(), aside(disk, number));
        }
    }

    /** Deletes a disk's replica if it belongs to the current log, and otherwise sets it aside. */
    static void discard(Disk disk, Roster roster) throws IOException {
        setAside(disk, roster);
        new BrokerDirectory(disk.log()).delete();
    }

    private static boolean isForeign(Disk disk, Roster roster) throws IOException {
        BrokerDirectory directory = new BrokerDirectory(disk.log());
        if (directory.hasDamagedIdentity()) {
            return roster.log().number() > 1; // it may be from any log that the cluster has had
        }
        return directory
                .clusterId()
                .filter(id -> !id.equals(roster.log().kafkaClusterId()))
                .isPresent();
    }

    private static Path aside(Disk disk, int number) {
        return disk.log().resolveSibling(disk.name() + SUFFIX + number);
    }

    private static String describe(Path directory) {
        return directory
                + " is a replica of an earlier history of the log, and is not used. If writes after"
                + " the recovery point are missing, run 'cyxcloud salvage' within"
                + " 8 days. An unfinished recovery needs it. Purges do not"
                + " reach it, so delete it once the server runs and you have checked your data";
    }
}
