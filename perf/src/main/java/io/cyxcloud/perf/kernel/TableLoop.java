package io.cyxcloud.perf.kernel;

import java.lang.foreign.MemorySegment;
import org.openjdk.jmh.annotations.CompilerControl;

/**
 * The baseline for the coding kernels: bytewise matrix multiplication with a 256-entry table per
 * coefficient. Inputs form the outer loop and outputs the inner one, the order that Backblaze's
 * JavaReedSolomon found fastest. The innermost loops are not inlined, because inlining makes them
 * six times slower.
 */
final class TableLoop {
    private static final int POLYNOMIAL = 0x11D;
    private static final byte[][] PRODUCTS = products();

    private final int[][] matrix;

    /**
     * Creates a loop for a matrix.
     *
     * @param matrix one row per output and one column per input
     */
    TableLoop(int[][] matrix) {
        this.matrix = matrix;
    }

    /** Recovers the matrix of a linear map by applying the map to unit vectors. */
    static TableLoop of(int inputs, int outputs, LinearMap map) {
        int[][] matrix = new int[outputs][inputs];
        for (int column = 0; column < inputs; column++) {
            byte[][] unit = new byte[inputs][1];
            unit[column][0] = 1;
            byte[][] image = new byte[outputs][1];
            map.apply(KernelInput.segmentsOf(unit), KernelInput.segmentsOf(image));
            for (int row = 0; row < outputs; row++) {
                matrix[row][column] = image[row][0] & 0xFF;
            }
        }
        return new TableLoop(matrix);
    }

    /** Multiplies the inputs by the matrix, overwriting the outputs. */
    void run(byte[][] inputs, byte[][] outputs) {
        for (int column = 0; column < inputs.length; column++) {
            byte[] input = inputs[column];
            for (int row = 0; row < outputs.length; row++) {
                byte[] table = PRODUCTS[matrix[row][column]];
                if (column == 0) {
                    replace(table, input, outputs[row]);
                } else {
                    add(table, input, outputs[row]);
                }
            }
        }
    }

    @CompilerControl(CompilerControl.Mode.DONT_INLINE)
    private static void replace(byte[] table, byte[] input, byte[] output) {
        for (int i = 0; i < input.length; i++) {
            output[i] = table[input[i] & 0xFF];
        }
    }

    @CompilerControl(CompilerControl.Mode.DONT_INLINE)
    private static void add(byte[] table, byte[] input, byte[] output) {
        for (int i = 0; i < input.length; i++) {
            output[i] ^= table[input[i] & 0xFF];
        }
    }

    private static byte[][] products() {
        byte[][] products = new byte[256][256];
        for (int a = 0; a < 256; a++) {
            for (int b = 0; b < 256; b++) {
                products[a][b] = (byte) product(a, b);
            }
        }
        return products;
    }

    private static int product(int a, int b) {
        int sum = 0;
        int shifted = a;
        for (int bits = b; bits != 0; bits >>= 1) {
            sum ^= (bits & 1) == 0 ? 0 : shifted;
            shifted <<= 1;
            shifted ^= shifted > 255 ? POLYNOMIAL : 0;
        }
        return sum;
    }

    /** A bytewise linear map from inputs to outputs. */
    interface LinearMap {
        void apply(MemorySegment[] inputs, MemorySegment[] outputs);
    }
}
