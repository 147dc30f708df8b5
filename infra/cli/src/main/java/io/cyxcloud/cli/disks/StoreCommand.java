package io.cyxcloud.cli.disks;

import io.cyxcloud.cli.options.OutputFiles;
import io.cyxcloud.cli.options.Terminal;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.events.value.ShardId;
import io.cyxcloud.events.value.StreamId;
import io.cyxcloud.machine.disk.Disk;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.json.EventJson;
import io.cyxcloud.runtime.process.ProgressLines;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.shardstore.engine.OfflineDiskInspector;
import io.cyxcloud.shardstore.engine.OfflineDiskInspector.LatestRecord;
import io.cyxcloud.shardstore.engine.OfflineDiskInspector.LatestRecords;
import io.cyxcloud.shardstore.engine.log.IndexEntry;
import io.cyxcloud.shardstore.engine.log.LogPoint;
import io.cyxcloud.shardstore.engine.log.StorageDirectoryException;
import io.cyxcloud.shardstore.protocol.ShardException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Inspects the data directory of a stopped disk. */
@Command(
        name = "store",
        description = "Inspect the shards on a disk that is not in use.",
        footer = {
            "Without SHARD and --check, counts segments, shards and bytes.",
            "Exit code: 1 if the store or the shard is corrupt or missing, 0 otherwise."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the field
public final class StoreCommand implements Callable<Integer> {
    private static final int PARTS = 3;
    private static final ScratchCodec<IndexEntry> ENTRY =
            ScratchCodec.of(IndexEntry::encode, IndexEntry::decode);
    private static final ScratchCodec<LatestRecord> RECORD =
            new ScratchCodec<>(
                    (out, one) -> {
                        out.writeUTF(one.shard().toString());
                        out.writeLong(one.at().segment());
                        out.writeLong(one.at().offset());
                        out.writeBoolean(one.entry().isPresent());
                        if (one.entry().isPresent()) {
                            ENTRY.writer().write(out, one.entry().get());
                        }
                        out.writeBoolean(one.isPending());
                    },
                    in ->
                            new LatestRecord(
                                    parse(in.readUTF()),
                                    new LogPoint(in.readLong(), in.readLong()),
                                    in.readBoolean()
                                            ? Optional.of(ENTRY.reader().read(in))
                                            : Optional.empty(),
                                    in.readBoolean()));

    @Spec CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "A server's disk, or the data directory of a disk process.")
    private Path directory;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "SHARD",
            description = "Locate and verify this shard: STREAM/CHUNK/INDEX, as printed in events.")
    private @Nullable String name;

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "With SHARD: also write its bytes to this new file.")
    private @Nullable Path file;

    @Option(
            names = "--check",
            description = "Check that the index matches the segments, and verify every shard.")
    private boolean check;

    @Option(names = "--json", description = "Print the counts as a JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Terminal.requireAlone(spec, "--check", "SHARD", "--json");
        Terminal.requireAlone(spec, "--json", "SHARD");
        if (file != null && name == null) {
            throw new ParameterException(spec.commandLine(), "--to needs SHARD");
        }
        Disk.requireReadable(directory);
        PrintWriter out = spec.commandLine().getOut();
        try (OfflineDiskInspector store =
                new OfflineDiskInspector(Disk.in(directory).map(Disk::shards).orElse(directory))) {
            if (name != null) {
                return dump(store, parse(name), out);
            }
            return check ? check(store, out) : stats(store, out);
        } catch (StorageDirectoryException | ShardException e) {
            throw new OperatorException(String.valueOf(e.getMessage()), e);
        } finally {
            out.flush();
        }
    }

    private int check(OfflineDiskInspector store, PrintWriter out) throws IOException {
        long problemCount;
        try (Scratch scratch = new Scratch()) {
            ScratchTable<LatestRecord> all = scratch.table(RECORD);
            var read =
                    new ProgressLines(
                            line -> Terminal.note(spec, line), "records and index entries read");
            var latest =
                    new LatestRecords(
                            one -> all.put(one, one.shard().toString()),
                            shard -> {
                                read.increment();
                                return all.find(shard.toString());
                            },
                            all);
            problemCount = store.check(latest, out::println, line -> out.println("note: " + line));
        }
        out.println(
                problemCount == 0
                        ? directory + " is intact"
                        : Plural.of(problemCount, "problem") + " found");
        return problemCount == 0 ? 0 : 1;
    }

    private int stats(OfflineDiskInspector store, PrintWriter out) throws IOException {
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
    }

    private int dump(OfflineDiskInspector store, ShardId shard, PrintWriter out)
            throws IOException, InterruptedException {
        OfflineDiskInspector.Dump dump =
                store.dump(shard)
                        .orElseThrow(
                                () -> new OperatorException(shard + " is not in " + directory));
        out.println("location " + dump.place());
        out.println("bytes    " + dump.sizeBytes());
        out.println("BLAKE3   " + dump.blake3());
        out.println("verdict  " + dump.verdict());
        boolean intact = dump.verdict().equals("intact");
        if (!intact && file != null) {
            Terminal.note(spec, file + " was not written");
        } else if (file != null) {
            write(store.payload(shard), file);
        }
        return intact ? 0 : 1;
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

    private static void write(ByteBuffer bytes, Path file)
            throws IOException, InterruptedException {
        var _ =
                OutputFiles.writeNew(
                        file,
                        channel -> {
                            while (bytes.hasRemaining()) {
                                channel.write(bytes);
                            }
                            return file;
                        });
    }
}
