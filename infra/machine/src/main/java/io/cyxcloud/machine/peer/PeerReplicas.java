package io.cyxcloud.machine.peer;

import io.cyxcloud.kafka.recovery.LogPartition;
import io.cyxcloud.kafka.recovery.ReplicaFiles;
import io.cyxcloud.kafka.recovery.ReplicaSource;
import io.cyxcloud.kafka.recovery.ReplicaSource.Batches;
import io.cyxcloud.kafka.recovery.ReplicaSource.Suffix;
import io.cyxcloud.kafka.recovery.ReplicaSource.Summary;
import io.cyxcloud.kafka.recovery.core.PartitionCopy;
import io.cyxcloud.machine.core.DiskEntry;
import io.cyxcloud.machine.core.DiskName;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.machine.peer.PeerCall.Caller;
import io.cyxcloud.machine.peer.PeerClient.Target;
import io.cyxcloud.machine.peer.PeerServer.Route;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads the log replicas on the disks of this and other machines. Blocking and thread-safe. */
final class PeerReplicas {
    record Describe(int disk, List<Suffix> suffixes) {}

    record Copies(List<PartitionCopy> copies) {}

    record Read(int disk, LogPartition partition, PartitionCopy.Run run) {}

    private interface Reader<R> {
        R read(ReplicaFiles files) throws IOException;
    }

    private final LocalPeer local;
    private final Route<Integer, Summary> summary =
            new Route<>(
                    new PeerCall<>("log-summary", Caller.MACHINE, Integer.class, Summary.class),
                    disk -> onDisk(disk, ReplicaFiles::summary));
    private final Route<Describe, Copies> describe =
            new Route<>(
                    new PeerCall<>("log-describe", Caller.MACHINE, Describe.class, Copies.class),
                    ask -> new Copies(onDisk(ask.disk(), files -> files.describe(ask.suffixes()))));
    private final Route<Read, Batches> read =
            new Route<>(
                    new PeerCall<>("log-read", Caller.MACHINE, Read.class, Batches.class),
                    ask -> onDisk(ask.disk(), files -> files.read(ask.partition(), ask.run())));

    PeerReplicas(LocalPeer local) {
        this.local = local;
    }

    List<Route<?, ?>> routes() {
        return List.of(summary, describe, read);
    }

    ReplicaSource of(DiskName disk) {
        return new ReplicaSource() {
            @Override
            public Summary summary() throws IOException {
                return call(disk, summary, disk.disk());
            }

            @Override
            public List<PartitionCopy> describe(List<Suffix> suffixes) throws IOException {
                return call(disk, describe, new Describe(disk.disk(), suffixes)).copies();
            }

            @Override
            public Batches read(LogPartition partition, PartitionCopy.Run run) throws IOException {
                return call(disk, read, new Read(disk.disk(), partition, run));
            }
        };
    }

    private <Q, R> R call(DiskName disk, Route<Q, R> route, Q request) throws IOException {
        try {
            return disk.machine() == local.number()
                    ? route.handler().handle(request)
                    : local.call(
                            Target.of(local.roster().machine(disk.machine()).orElseThrow()),
                            route.call(),
                            request);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while reading " + disk);
        }
    }

    /** Uses a platform thread, because a disk that hangs would block a virtual thread's carrier. */
    private <R> R onDisk(int number, Reader<R> reader) throws IOException, InterruptedException {
        DiskName name = new DiskName(local.number(), number);
        DiskEntry entry =
                local.roster()
                        .machine(local.number())
                        .flatMap(self -> self.disk(number))
                        .filter(disk -> disk.state().isWorking() && disk.holdsLog())
                        .orElseThrow(() -> new IOException(name + " has no replica in service"));
        FutureTask<R> task =
                new FutureTask<>(() -> {
                    Disk disk =
                            Disk.in(Path.of(entry.path()))
                                    .filter(found -> found.id().equals(entry.id()))
                                    .orElseThrow(() -> new IOException("it is not mounted"));
                    return reader.read(new ReplicaFiles(disk.log()));
                });
        Thread.ofPlatform().daemon().name("log-" + name + "-read").start(task);
        try {
            return task.get(PeerClient.LOCAL_WORK.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            task.cancel(true);
            throw new IOException(name + " cannot be read: " + e, e);
        }
    }
}
