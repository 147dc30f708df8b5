package io.cyxcloud.shardstore.hash;

import org.jspecify.annotations.Nullable;

/** Decides between vector and scalar kernels, by the state of this JVM's compilers. Thread-safe. */
public final class Jit {
    private static volatile @Nullable Thread vectorThread;

    private Jit() {}

    /**
     * Lets only this thread run vector kernels, or all threads if it is null. Until a vector kernel
     * is compiled, it is far slower than scalar code. This affects only speed.
     */
    public static void reserveVectors(@Nullable Thread warmup) {
        vectorThread = warmup;
    }

    /** Returns whether the current thread must use scalar kernels for now. */
    public static boolean defersVectors() {
        Thread only = vectorThread;
        return only != null && !only.equals(Thread.currentThread());
    }

    /** Returns false under {@code -XX:TieredStopAtLevel=1} and {@code -Xint}. */
    public static boolean optimizes() {
        String mode = System.getProperty("java.vm.info", "");
        return !mode.contains("emulated-client") && !mode.contains("interpreted mode");
    }

    /**
     * Returns whether Vector API code can be loaded and will become SIMD instructions. Without the
     * optimizing compiler it allocates every vector, and is far slower than scalar code.
     */
    public static boolean compilesVectors() {
        try {
            // The module may have been loaded after the boot layer.
            var _ = Class.forName("jdk.incubator.vector.Vector", false, Jit.class.getClassLoader());
            return optimizes();
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
