package io.cyxcloud.ingest.erasure.core;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;

/**
 * Runs a {@link Kernel} on slices that fit in the L2 cache. Off-heap shards are processed in place.
 * Heap shards are copied through scratch memory, because the in-cache copy is cheap and an array
 * kernel would duplicate the inner loops. A tail shorter than the kernel's step is handled by one
 * overlapping step or by scalar code.
 */
final class SlicedMultiplication implements Multiplication {
    /** The input slices use half of a 1 MiB L2 cache. */
    private static final int INPUT_SLICES_BYTES = 512 << 10;

    private static final int STAGED_BYTES_MAX = 4 << 10;
    private static final int SLICE_BYTES_MIN = Kernel.STEP_BYTES_MAX;
    private static final int ALIGNMENT_BYTES = 64;

    private final Kernel kernel;
    private final Multiplication scalar;
    private final int sliceBytes;

    SlicedMultiplication(Coefficients coefficients, Kernel kernel) {
        if (Kernel.STEP_BYTES_MAX % kernel.stepBytes() != 0) {
            throw new IllegalArgumentException(
                    "unsupported kernel step of " + kernel.stepBytes() + " bytes");
        }
        this.kernel = kernel;
        this.scalar = new ScalarMultiplication(coefficients);
        int bytesPerInput = INPUT_SLICES_BYTES / coefficients.columnCount();
        int rounded = bytesPerInput - bytesPerInput % SLICE_BYTES_MIN;
        this.sliceBytes = Math.clamp(rounded, SLICE_BYTES_MIN, SLICE_BYTES_MAX);
    }

    @Override
    public void run(MemorySegment[] inputs, MemorySegment[] outputs, long offset, long length) {
        try {
            int step = kernel.stepBytes();
            long alignedBytes = length - length % step;
            runAligned(inputs, outputs, offset, alignedBytes);
            if (alignedBytes > 0 && alignedBytes < length) {
                runAligned(inputs, outputs, offset + length - step, step);
            } else {
                scalar.run(inputs, outputs, offset + alignedBytes, length - alignedBytes);
            }
        } finally {
            Reference.reachabilityFence(inputs);
            Reference.reachabilityFence(outputs);
        }
    }

    private void runAligned(
            MemorySegment[] inputs, MemorySegment[] outputs, long offset, long length) {
        if (length == 0) {
            return;
        }
        if (areNative(inputs) && areNative(outputs)) {
            runInPlace(inputs, outputs, offset, length);
        } else {
            runStaged(inputs, outputs, offset, length);
        }
    }

    private void runInPlace(
            MemorySegment[] inputs, MemorySegment[] outputs, long offset, long length) {
        long[] from = new long[inputs.length];
        long[] to = new long[outputs.length];
        for (long done = 0; done < length; done += sliceBytes) {
            long slice = Math.min(sliceBytes, length - done);
            for (int i = 0; i < from.length; i++) {
                from[i] = address(inputs[i], offset + done, slice);
            }
            for (int i = 0; i < to.length; i++) {
                to[i] = address(outputs[i], offset + done, slice);
            }
            kernel.multiply(from, to, slice);
        }
    }

    private void runStaged(
            MemorySegment[] inputs, MemorySegment[] outputs, long offset, long length) {
        long sliceMax = Math.min(Math.min(sliceBytes, STAGED_BYTES_MAX), length);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment[] stagedInputs = staged(arena, inputs.length, sliceMax);
            MemorySegment[] stagedOutputs = staged(arena, outputs.length, sliceMax);
            long[] from = addresses(stagedInputs);
            long[] to = addresses(stagedOutputs);
            for (long done = 0; done < length; done += sliceMax) {
                long at = offset + done;
                long slice = Math.min(sliceMax, length - done);
                for (int i = 0; i < from.length; i++) {
                    MemorySegment.copy(inputs[i], at, stagedInputs[i], 0, slice);
                }
                kernel.multiply(from, to, slice);
                for (int i = 0; i < to.length; i++) {
                    MemorySegment.copy(stagedOutputs[i], 0, outputs[i], at, slice);
                }
            }
        }
    }

    private static MemorySegment[] staged(Arena arena, int count, long bytes) {
        MemorySegment[] staged = new MemorySegment[count];
        for (int i = 0; i < count; i++) {
            staged[i] = arena.allocate(bytes, ALIGNMENT_BYTES);
        }
        return staged;
    }

    private static long[] addresses(MemorySegment[] segments) {
        long[] addresses = new long[segments.length];
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] = segments[i].address();
        }
        return addresses;
    }

    private static boolean areNative(MemorySegment[] segments) {
        for (MemorySegment segment : segments) {
            if (!segment.isNative()) {
                return false;
            }
        }
        return true;
    }

    private static long address(MemorySegment segment, long offset, long length) {
        if (!segment.scope().isAlive() || !segment.isAccessibleBy(Thread.currentThread())) {
            throw new IllegalStateException("shard memory is closed or confined to another thread");
        }
        return segment.asSlice(offset, length).address();
    }
}
