package io.cyxcloud.ingest.erasure.core;

import io.cyxcloud.shardstore.hash.Jit;
import java.util.Optional;
import java.util.function.Function;

/**
 * An implementation of matrix multiplication for erasure coding. Implementations differ only in
 * speed. Immutable.
 */
public final class Coder {
    private final String name;
    private final Function<Coefficients, Multiplication> preparation;

    private Coder(String name, Function<Coefficients, Multiplication> preparation) {
        this.name = name;
        this.preparation = preparation;
    }

    /** Returns the portable coder, which does one table lookup per byte. */
    public static Coder scalar() {
        return new Coder("scalar", ScalarMultiplication::new);
    }

    /**
     * Returns the coder that uses 16-byte shuffles in vectors of 16 or 32 bytes (AVX2, NEON), or
     * empty without the Vector API.
     */
    public static Optional<Coder> narrow() {
        return hasVectors()
                ? Optional.of(ofVectors("narrow", NarrowKernel::new))
                : Optional.empty();
    }

    /**
     * Returns the coder that uses 64-byte shuffles, or empty if the JVM has no vectors of that
     * size. The shuffles require AVX512_VBMI, which the JVM does not report. Without it the JVM
     * emulates them, hundreds of times slower.
     */
    public static Optional<Coder> wide() {
        return hasVectors() && WideKernel.hasVectorsOf64Bytes()
                ? Optional.of(ofVectors("wide", WideKernel::new))
                : Optional.empty();
    }

    /** Returns a coder that creates one external kernel per matrix. */
    public static Coder of(String name, Function<Coefficients, Kernel> kernels) {
        return new Coder(
                name,
                coefficients ->
                        new SlicedMultiplication(coefficients, kernels.apply(coefficients)));
    }

    private static Coder ofVectors(String name, Function<Coefficients, Kernel> kernels) {
        return new Coder(
                name,
                coefficients -> {
                    Multiplication scalar = scalar().prepare(coefficients);
                    Multiplication vector = of(name, kernels).prepare(coefficients);
                    return (inputs, outputs, offset, length) ->
                            (Jit.defersVectors() ? scalar : vector)
                                    .run(inputs, outputs, offset, length);
                });
    }

    public String name() {
        return name;
    }

    Multiplication prepare(Coefficients coefficients) {
        return preparation.apply(coefficients);
    }

    /** Checks for the incubator vector module. The kernel classes must not be loaded without it. */
    private static boolean hasVectors() {
        return Jit.compilesVectors() && Coder.class.getModule().isNativeAccessEnabled();
    }
}
