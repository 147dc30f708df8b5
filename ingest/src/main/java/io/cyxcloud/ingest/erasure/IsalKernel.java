package io.cyxcloud.ingest.erasure;

import io.cyxcloud.ingest.erasure.core.Kernel;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Runs ISA-L's coding loops in place on off-heap memory. As with every kernel, heap shards are
 * copied through scratch memory, because pinning them during a call would block the garbage
 * collector.
 */
final class IsalKernel implements Kernel {
    private final MethodHandle encodeData;
    private final MemorySegment tables;

    IsalKernel(MethodHandle encodeData, MemorySegment tables) {
        this.encodeData = encodeData;
        this.tables = tables;
    }

    /**
     * Returns 64. ISA-L is slow on a tail shorter than one vector, so the caller repeats a full
     * step instead.
     */
    @Override
    public int stepBytes() {
        return 64;
    }

    @Override
    public void multiply(long[] inputs, long[] outputs, long bytes) {
        int length = Math.toIntExact(bytes);
        int columns = inputs.length;
        int rows = outputs.length;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment coding = arena.allocateFrom(ValueLayout.JAVA_LONG, outputs);
            MemorySegment data = arena.allocateFrom(ValueLayout.JAVA_LONG, inputs);
            encodeData.invokeExact(length, columns, rows, tables, data, coding);
        } catch (Throwable e) {
            throw IsalLibrary.callFailure(e);
        }
    }
}
