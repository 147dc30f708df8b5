package io.cyxcloud.machine.log;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.disk.DiskSet;
import io.cyxcloud.machine.disk.RosterStore;
import java.io.File;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Reveals a log replica that was rolled back, for example to a snapshot. While a replica receives
 * commands, a counter is raised in its directory and then in the roster, which the other disks and
 * machines hold too. A directory with a lower counter than the roster has lost records. Blocking;
 * not thread-safe.
 */
final class LogStamps {
    /** A rollback by less than this goes unnoticed, unless the replica was stopped cleanly. */
    static final long PERIOD_MS = 15_000;

    private static final String FILE_NAME = "stamp";

    /** Other topics, such as the heartbeats, also grow in an idle cluster. */
    private static final List<Topic<?>> COMMANDS =
            List.of(Topics.OBJECT_COMMANDS, Topics.BUCKET_COMMANDS, Topics.IDENTITY_COMMANDS);

    private final DiskSet disks;
    private final RosterStore roster;
    private final Map<Disk, Long> stampedBytes = new ConcurrentHashMap<>();

    LogStamps(DiskSet disks, RosterStore roster) {
        this.disks = disks;
        this.roster = roster;
    }

    /** Returns the roster's stamp for a disk. */
    static long recorded(Roster roster, Disk disk) {
        return disk.entryIn(roster).map(DiskEntry::logStamp).orElse(0L);
    }

    /** Returns the stamp in a replica's directory; 0 if it is missing or damaged. */
    static long read(Disk disk) throws IOException {
        try {
            return Long.parseLong(Files.readString(disk.log().resolve(FILE_NAME)).strip());
        } catch (NoSuchFileException | CharacterCodingException | NumberFormatException e) {
            return 0;
        }
    }

    static void write(Disk disk, long stamp) throws IOException {
        DurableFiles.replace(disk.log().resolve(FILE_NAME), stamp + "\n");
    }

    /**
     * Raises the stamps of the replicas whose commands have changed since their last stamp.
     *
     * @param replicas for each disk, what receives its new stamp before the roster does
     */
    void advance(Map<Disk, LongConsumer> replicas) throws IOException {
        Map<Disk, Long> stamps = new ConcurrentHashMap<>();
        Map<Disk, Long> sizes = new ConcurrentHashMap<>();
        disks.writeToAll(disk -> {
            LongConsumer replica = replicas.get(disk);
            if (replica == null) {
                return;
            }
            Long bytes = commandBytes(disk);
            long stamp = read(disk);
            if (!bytes.equals(stampedBytes.get(disk))
                    && stamp >= recorded(roster.current(), disk)) {
                write(disk, stamp + 1);
                replica.accept(stamp + 1);
                stamps.put(disk, stamp + 1);
                sizes.put(disk, bytes);
            }
        });
        Map<Disk, Long> stamped = Map.copyOf(sizes); // a disk that hangs may still add to it
        roster.updateSelf(self -> {
            MachineEntry next = self;
            for (Map.Entry<Disk, Long> stamp : stamps.entrySet()) {
                next =
                        next.withDisk(
                                stamp.getKey().number(), one -> one.withLogStamp(stamp.getValue()));
            }
            return next;
        });
        stampedBytes.putAll(stamped);
    }

    /** Uses {@link File}, for which a segment that Kafka deletes meanwhile is no error. */
    private static long commandBytes(Disk disk) {
        return children(disk.log().toFile())
                .filter(one ->
                        COMMANDS.stream()
                                .anyMatch(topic -> one.getName().startsWith(topic.name() + "-")))
                .flatMap(LogStamps::children)
                .filter(file -> file.getName().endsWith(".log"))
                .mapToLong(File::length)
                .sum();
    }

    private static Stream<File> children(File directory) {
        return Stream.ofNullable(directory.listFiles()).flatMap(Arrays::stream);
    }
}
