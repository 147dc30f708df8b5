package io.cyxcloud.shardstore.hash;

/** The abilities of this JVM's compilers, which decide between vector and scalar kernels. */
public final class Jit {
    private Jit() {}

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
        return optimizes() && ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent();
    }
}
