package io.cyxcloud.cli.nodes;

import io.cyxcloud.events.file.DurableFiles;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.server.json.EventJson;
import io.cyxcloud.server.machine.disk.Disk;
import io.cyxcloud.shardstore.engine.OfflineDiskInspector;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.protocol.ShardException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Inspects the data directory of a stopped storage node. */
@Command(name = "store", description = "Inspect the data directory of a stopped storage node.")
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class StoreCommand {
    private static final int PARTS = 3;

    /** An operation on an opened data directory. */
    @FunctionalInterface
    private interface Inspection {
        int run(OfflineDiskInspector store, PrintWriter out) throws IOException;
    }

    @Spec CommandSpec spec;

    @Command(
            name = "check",
            description = "Check that the index matches the segments, and verify every shard.",
            footer = "Exit code: 0 if the store is intact, 1 otherwise.")
    int check(
            @Parameters(
                            paramLabel = "DIR",
                            description = "A server's disk, or a node's data directory.")
                    Path directory)
            throws IOException {
        return inspect(
                directory,
                (store, out) -> {
                    long problemCount =
                            store.check(out::println, line -> out.println("note: " + line));
                    out.println(
                            problemCount == 0
                                    ? directory + " is intact"
                                    : problemCount + " problems found");
                    return problemCount == 0 ? 0 : 1;
                });
    }

    @Command(name = "stats", description = "Count segments, shards and bytes.")
    int stats(
            @Parameters(
                            paramLabel = "DIR",
                            description = "A server's disk, or a node's data directory.")
                    Path directory,
            @Option(names = "--json", description = "Print a JSON object.") boolean json)
            throws IOException {
        return inspect(
                directory,
                (store, out) -> {
                    OfflineDiskInspector.Stats stats = store.stats();
                    if (json) {
                        out.println(EventJson.render(stats));
                        return 0;
                    }
                    out.println("segments       " + stats.segmentCount());
                    out.println("bytes used     " + stats.usedBytes());
                    out.println("bytes live     " + stats.liveBytes());
                    out.println("shards         " + stats.shardCount());
                    out.println("payload bytes  " + stats.payloadBytes());
                    out.println("indexed up to  " + stats.logEnd());
                    return 0;
                });
    }

    @Command(
            name = "dump",
            description = "Show a shard's location on disk and verify its bytes.",
            footer = "Exit code: 0 if the shard is intact, 1 if it is corrupt or missing.")
    int dump(
            @Parameters(
                            paramLabel = "DIR",
                            description = "A server's disk, or a node's data directory.")
                    Path directory,
            @Parameters(
                            paramLabel = "SHARD",
                            description =
                                    "Shard id in the form STREAM/CHUNK/INDEX, as printed in"
                                            + " events.")
                    String name,
            @Option(
                            names = "--to",
                            paramLabel = "FILE",
                            description = "Also write the shard's bytes to this file.")
                    @Nullable Path file)
            throws IOException {
        ShardId shard = parse(name);
        return inspect(
                directory,
                (store, out) -> {
                    OfflineDiskInspector.Dump dump =
                            store.dump(shard)
                                    .orElseThrow(() ->
                                            new OperatorException(
                                                    shard + " is not in " + directory));
                    out.println("location " + dump.place());
                    out.println("bytes    " + dump.sizeBytes());
                    out.println("BLAKE3   " + dump.blake3());
                    out.println("verdict  " + dump.verdict());
                    boolean intact = dump.verdict().equals("intact");
                    if (intact && file != null) {
                        write(store.payload(shard), file);
                    }
                    return intact ? 0 : 1;
                });
    }

    private int inspect(Path directory, Inspection inspection) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        try (OfflineDiskInspector store =
                new OfflineDiskInspector(Disk.in(directory).map(Disk::shards).orElse(directory))) {
            return inspection.run(store, out);
        } catch (StorageDirectoryException | ShardException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        } finally {
            out.flush();
        }
    }

    private static ShardId parse(String name) {
        String[] parts = name.split("/", -1);
        try {
            if (parts.length == PARTS) {
                ChunkId chunk = new ChunkId(StreamId.parse(parts[0]), Integer.parseInt(parts[1]));
                return new ShardId(chunk, Integer.parseInt(parts[2]));
            }
        } catch (IllegalArgumentException e) {
            throw new OperatorException("invalid shard id '" + name + "': " + e.getMessage(), e);
        }
        throw new OperatorException("invalid shard id '" + name + "': expected STREAM/CHUNK/INDEX");
    }

    private static void write(ByteBuffer bytes, Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        DurableFiles.syncParent(file);
    }
}
