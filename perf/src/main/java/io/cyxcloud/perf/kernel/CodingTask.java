package io.cyxcloud.perf.kernel;

import io.cyxcloud.ingest.erasure.core.ReedSolomon;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The erasure coding operations that are measured. */
enum CodingTask {
    ENCODE("encode") {
        @Override
        Workload prepare(ReedSolomon code, MemorySegment[] shards) {
            MemorySegment[] data = data(code, shards);
            MemorySegment[] parity = parity(code, shards);
            return () -> {
                code.encode(data, parity);
                return parity;
            };
        }

        @Override
        Workload baseline(ReedSolomon reference, byte[][] shards) {
            TableLoop loop = encoding(reference);
            byte[][] data = Arrays.copyOf(shards, reference.dataShards());
            byte[][] parity =
                    Arrays.copyOfRange(shards, reference.dataShards(), reference.totalShards());
            return () -> {
                loop.run(data, parity);
                return parity;
            };
        }
    },

    /** Rebuilds the first four data shards, which is the worst case. */
    REBUILD_4("rebuild 4 lost") {
        @Override
        Workload prepare(ReedSolomon code, MemorySegment[] shards) {
            return rebuilding(code, shards, 4);
        }

        @Override
        Workload baseline(ReedSolomon reference, byte[][] shards) {
            return rebuildingBaseline(reference, shards, 4);
        }
    };

    private final String title;

    CodingTask(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    /**
     * Prepares the workload.
     *
     * @param shards k + m shards, with content in the data shards
     */
    abstract Workload prepare(ReedSolomon code, MemorySegment[] shards);

    /** Prepares the baseline workload, using the matrix of {@code reference}. */
    abstract Workload baseline(ReedSolomon reference, byte[][] shards);

    static TableLoop encoding(ReedSolomon reference) {
        return TableLoop.of(reference.dataShards(), reference.parityShards(), reference::encode);
    }

    private static MemorySegment[] data(ReedSolomon code, MemorySegment[] shards) {
        return Arrays.copyOf(shards, code.dataShards());
    }

    private static MemorySegment[] parity(ReedSolomon code, MemorySegment[] shards) {
        return Arrays.copyOfRange(shards, code.dataShards(), code.totalShards());
    }

    private static Workload rebuilding(ReedSolomon code, MemorySegment[] shards, int lost) {
        MemorySegment[] outputs = Arrays.copyOf(shards, lost);
        @Nullable MemorySegment[] present = without(shards, lost);
        int[] requested = IntStream.range(0, lost).toArray();
        return () -> {
            code.reconstruct(present, requested, outputs);
            return outputs;
        };
    }

    private static Workload rebuildingBaseline(ReedSolomon reference, byte[][] shards, int lost) {
        int k = reference.dataShards();
        int[] requested = IntStream.range(0, lost).toArray();
        TableLoop loop =
                TableLoop.of(
                        k,
                        lost,
                        (inputs, outputs) -> {
                            @Nullable MemorySegment[] present =
                                    new @Nullable MemorySegment[reference.totalShards()];
                            System.arraycopy(inputs, 0, present, lost, k);
                            reference.reconstruct(present, requested, outputs);
                        });
        byte[][] inputs = Arrays.copyOfRange(shards, lost, lost + k);
        byte[][] outputs = Arrays.copyOf(shards, lost);
        return () -> {
            loop.run(inputs, outputs);
            return outputs;
        };
    }

    private static @Nullable MemorySegment[] without(MemorySegment[] shards, int lost) {
        @Nullable MemorySegment[] present = new @Nullable MemorySegment[shards.length];
        System.arraycopy(shards, lost, present, lost, shards.length - lost);
        return present;
    }
}
