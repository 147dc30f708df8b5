package io.cyxcloud.ingest.erasure.core;

import static io.cyxcloud.ingest.erasure.core.WideTables.GROUP_BYTES;
import static io.cyxcloud.ingest.erasure.core.WideTables.GROUP_COLUMNS;
import static io.cyxcloud.ingest.erasure.core.WideTables.SINGLE_BYTES;
import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.XOR;

import java.lang.ref.Reference;
import java.nio.ByteOrder;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.VectorShape;
import jdk.incubator.vector.VectorSpecies;

/**
 * A kernel that looks up six bits at a time in 64-byte vectors, using {@link WideTables}. RS(10,4)
 * needs 14 shuffles (vpermb) per 64 output bytes, compared with 20 for nibble tables.
 *
 * <p>A step covers two vectors, so each loaded table serves two lookups. {@code selectFrom} ignores
 * the high two bits of an index, so the low six need no mask. Two consecutive XORs compile to one
 * vpternlog.
 *
 * <p>The inner loops call the Vector API directly because it is always inlined. Helper methods
 * would exceed the compiler's node limit for inlining, and every vector that crosses a call is
 * boxed. The loops must not grow either: the first-tier compiler would bail out ("out of virtual
 * registers"), and a process that starts under load may then never fully compile them and run 300
 * times slower.
 */
final class WideKernel implements Kernel {
    private static final VectorSpecies<Byte> S = ByteVector.SPECIES_512;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
    private static final int STEP_BYTES = 128;

    private final WideTables tables;

    WideKernel(Coefficients coefficients) {
        this.tables = new WideTables(coefficients);
    }

    static boolean hasVectorsOf64Bytes() {
        return VectorShape.preferredShape() == VectorShape.S_512_BIT;
    }

    @Override
    public int stepBytes() {
        return STEP_BYTES;
    }

    @Override
    public void multiply(long[] inputs, long[] outputs, long bytes) {
        try {
            multiplyRows(inputs, outputs, bytes);
        } finally {
            Reference.reachabilityFence(tables);
        }
    }

    private void multiplyRows(long[] inputs, long[] outputs, long bytes) {
        int last = outputs.length - 1;
        int row = 0;
        while (row <= last) {
            // If fewer rows remain than a loop computes, the last row is repeated.
            int second = Math.min(row + 1, last);
            if (last - row < 2) {
                multiplyTwoRows(
                        inputs,
                        tables.address(row),
                        tables.address(second),
                        outputs[row],
                        outputs[second],
                        bytes);
                row += 2;
            } else {
                int third = Math.min(row + 2, last);
                int fourth = Math.min(row + 3, last);
                multiplyFourRows(
                        inputs,
                        tables.address(row),
                        tables.address(second),
                        tables.address(third),
                        tables.address(fourth),
                        outputs[row],
                        outputs[second],
                        outputs[third],
                        outputs[fourth],
                        bytes);
                row += 4;
            }
        }
    }

    private static void multiplyFourRows(
            long[] inputs,
            long table0,
            long table1,
            long table2,
            long table3,
            long output0,
            long output1,
            long output2,
            long output3,
            long bytes) {
        int grouped = inputs.length / GROUP_COLUMNS * GROUP_COLUMNS;
        for (long at = 0; at < bytes; at += STEP_BYTES) {
            ByteVector a0 = ByteVector.zero(S);
            ByteVector b0 = ByteVector.zero(S);
            ByteVector a1 = ByteVector.zero(S);
            ByteVector b1 = ByteVector.zero(S);
            ByteVector a2 = ByteVector.zero(S);
            ByteVector b2 = ByteVector.zero(S);
            ByteVector a3 = ByteVector.zero(S);
            ByteVector b3 = ByteVector.zero(S);
            long t0 = table0;
            long t1 = table1;
            long t2 = table2;
            long t3 = table3;
            int column = 0;
            for (; column < grouped; column += GROUP_COLUMNS) {
                long p = inputs[column] + at;
                long q = inputs[column + 1] + at;
                long r = inputs[column + 2] + at;
                ByteVector x = ByteVector.fromMemorySegment(S, Memory.ALL, p, ORDER);
                ByteVector y = ByteVector.fromMemorySegment(S, Memory.ALL, q, ORDER);
                ByteVector z = ByteVector.fromMemorySegment(S, Memory.ALL, r, ORDER);
                ByteVector h =
                        x.reinterpretAsInts()
                                .lanewise(LSHR, 6)
                                .reinterpretAsBytes()
                                .and((byte) 0x03)
                                .or(
                                        y.reinterpretAsInts()
                                                .lanewise(LSHR, 4)
                                                .reinterpretAsBytes()
                                                .and((byte) 0x0C))
                                .or(
                                        z.reinterpretAsInts()
                                                .lanewise(LSHR, 2)
                                                .reinterpretAsBytes()
                                                .and((byte) 0x30));
                ByteVector u = ByteVector.fromMemorySegment(S, Memory.ALL, p + 64, ORDER);
                ByteVector v = ByteVector.fromMemorySegment(S, Memory.ALL, q + 64, ORDER);
                ByteVector w = ByteVector.fromMemorySegment(S, Memory.ALL, r + 64, ORDER);
                ByteVector g =
                        u.reinterpretAsInts()
                                .lanewise(LSHR, 6)
                                .reinterpretAsBytes()
                                .and((byte) 0x03)
                                .or(
                                        v.reinterpretAsInts()
                                                .lanewise(LSHR, 4)
                                                .reinterpretAsBytes()
                                                .and((byte) 0x0C))
                                .or(
                                        w.reinterpretAsInts()
                                                .lanewise(LSHR, 2)
                                                .reinterpretAsBytes()
                                                .and((byte) 0x30));
                ByteVector s;
                ByteVector t;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t0, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t0 + 64, ORDER);
                a0 = a0.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, y.selectFrom(t));
                b0 = b0.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, v.selectFrom(t));
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t0 + 128, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t0 + 192, ORDER);
                a0 = a0.lanewise(XOR, z.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b0 = b0.lanewise(XOR, w.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t0 += GROUP_BYTES;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t1, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t1 + 64, ORDER);
                a1 = a1.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, y.selectFrom(t));
                b1 = b1.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, v.selectFrom(t));
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t1 + 128, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t1 + 192, ORDER);
                a1 = a1.lanewise(XOR, z.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b1 = b1.lanewise(XOR, w.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t1 += GROUP_BYTES;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t2, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t2 + 64, ORDER);
                a2 = a2.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, y.selectFrom(t));
                b2 = b2.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, v.selectFrom(t));
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t2 + 128, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t2 + 192, ORDER);
                a2 = a2.lanewise(XOR, z.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b2 = b2.lanewise(XOR, w.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t2 += GROUP_BYTES;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t3, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t3 + 64, ORDER);
                a3 = a3.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, y.selectFrom(t));
                b3 = b3.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, v.selectFrom(t));
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t3 + 128, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t3 + 192, ORDER);
                a3 = a3.lanewise(XOR, z.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b3 = b3.lanewise(XOR, w.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t3 += GROUP_BYTES;
            }
            for (; column < inputs.length; column++) {
                long p = inputs[column] + at;
                ByteVector x = ByteVector.fromMemorySegment(S, Memory.ALL, p, ORDER);
                ByteVector h =
                        x.reinterpretAsInts()
                                .lanewise(LSHR, 6)
                                .reinterpretAsBytes()
                                .and((byte) 0x03);
                ByteVector u = ByteVector.fromMemorySegment(S, Memory.ALL, p + 64, ORDER);
                ByteVector g =
                        u.reinterpretAsInts()
                                .lanewise(LSHR, 6)
                                .reinterpretAsBytes()
                                .and((byte) 0x03);
                ByteVector s;
                ByteVector t;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t0, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t0 + 64, ORDER);
                a0 = a0.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b0 = b0.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t0 += SINGLE_BYTES;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t1, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t1 + 64, ORDER);
                a1 = a1.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b1 = b1.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t1 += SINGLE_BYTES;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t2, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t2 + 64, ORDER);
                a2 = a2.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b2 = b2.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t2 += SINGLE_BYTES;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t3, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t3 + 64, ORDER);
                a3 = a3.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b3 = b3.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t3 += SINGLE_BYTES;
            }
            a0.intoMemorySegment(Memory.ALL, output0 + at, ORDER);
            b0.intoMemorySegment(Memory.ALL, output0 + at + 64, ORDER);
            a1.intoMemorySegment(Memory.ALL, output1 + at, ORDER);
            b1.intoMemorySegment(Memory.ALL, output1 + at + 64, ORDER);
            a2.intoMemorySegment(Memory.ALL, output2 + at, ORDER);
            b2.intoMemorySegment(Memory.ALL, output2 + at + 64, ORDER);
            a3.intoMemorySegment(Memory.ALL, output3 + at, ORDER);
            b3.intoMemorySegment(Memory.ALL, output3 + at + 64, ORDER);
        }
    }

    private static void multiplyTwoRows(
            long[] inputs, long table0, long table1, long output0, long output1, long bytes) {
        int grouped = inputs.length / GROUP_COLUMNS * GROUP_COLUMNS;
        for (long at = 0; at < bytes; at += STEP_BYTES) {
            ByteVector a0 = ByteVector.zero(S);
            ByteVector b0 = ByteVector.zero(S);
            ByteVector a1 = ByteVector.zero(S);
            ByteVector b1 = ByteVector.zero(S);
            long t0 = table0;
            long t1 = table1;
            int column = 0;
            for (; column < grouped; column += GROUP_COLUMNS) {
                long p = inputs[column] + at;
                long q = inputs[column + 1] + at;
                long r = inputs[column + 2] + at;
                ByteVector x = ByteVector.fromMemorySegment(S, Memory.ALL, p, ORDER);
                ByteVector y = ByteVector.fromMemorySegment(S, Memory.ALL, q, ORDER);
                ByteVector z = ByteVector.fromMemorySegment(S, Memory.ALL, r, ORDER);
                ByteVector h =
                        x.reinterpretAsInts()
                                .lanewise(LSHR, 6)
                                .reinterpretAsBytes()
                                .and((byte) 0x03)
                                .or(
                                        y.reinterpretAsInts()
                                                .lanewise(LSHR, 4)
                                                .reinterpretAsBytes()
                                                .and((byte) 0x0C))
                                .or(
                                        z.reinterpretAsInts()
                                                .lanewise(LSHR, 2)
                                                .reinterpretAsBytes()
                                                .and((byte) 0x30));
                ByteVector u = ByteVector.fromMemorySegment(S, Memory.ALL, p + 64, ORDER);
                ByteVector v = ByteVector.fromMemorySegment(S, Memory.ALL, q + 64, ORDER);
                ByteVector w = ByteVector.fromMemorySegment(S, Memory.ALL, r + 64, ORDER);
                ByteVector g =
                        u.reinterpretAsInts()
                                .lanewise(LSHR, 6)
                                .reinterpretAsBytes()
                                .and((byte) 0x03)
                                .or(
                                        v.reinterpretAsInts()
                                                .lanewise(LSHR, 4)
                                                .reinterpretAsBytes()
                                                .and((byte) 0x0C))
                                .or(
                                        w.reinterpretAsInts()
                                                .lanewise(LSHR, 2)
                                                .reinterpretAsBytes()
                                                .and((byte) 0x30));
                ByteVector s;
                ByteVector t;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t0, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t0 + 64, ORDER);
                a0 = a0.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, y.selectFrom(t));
                b0 = b0.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, v.selectFrom(t));
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t0 + 128, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t0 + 192, ORDER);
                a0 = a0.lanewise(XOR, z.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b0 = b0.lanewise(XOR, w.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t0 += GROUP_BYTES;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t1, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t1 + 64, ORDER);
                a1 = a1.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, y.selectFrom(t));
                b1 = b1.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, v.selectFrom(t));
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t1 + 128, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t1 + 192, ORDER);
                a1 = a1.lanewise(XOR, z.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b1 = b1.lanewise(XOR, w.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t1 += GROUP_BYTES;
            }
            for (; column < inputs.length; column++) {
                long p = inputs[column] + at;
                ByteVector x = ByteVector.fromMemorySegment(S, Memory.ALL, p, ORDER);
                ByteVector h =
                        x.reinterpretAsInts()
                                .lanewise(LSHR, 6)
                                .reinterpretAsBytes()
                                .and((byte) 0x03);
                ByteVector u = ByteVector.fromMemorySegment(S, Memory.ALL, p + 64, ORDER);
                ByteVector g =
                        u.reinterpretAsInts()
                                .lanewise(LSHR, 6)
                                .reinterpretAsBytes()
                                .and((byte) 0x03);
                ByteVector s;
                ByteVector t;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t0, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t0 + 64, ORDER);
                a0 = a0.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b0 = b0.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t0 += SINGLE_BYTES;
                s = ByteVector.fromMemorySegment(S, Memory.ALL, t1, ORDER);
                t = ByteVector.fromMemorySegment(S, Memory.ALL, t1 + 64, ORDER);
                a1 = a1.lanewise(XOR, x.selectFrom(s)).lanewise(XOR, h.selectFrom(t));
                b1 = b1.lanewise(XOR, u.selectFrom(s)).lanewise(XOR, g.selectFrom(t));
                t1 += SINGLE_BYTES;
            }
            a0.intoMemorySegment(Memory.ALL, output0 + at, ORDER);
            b0.intoMemorySegment(Memory.ALL, output0 + at + 64, ORDER);
            a1.intoMemorySegment(Memory.ALL, output1 + at, ORDER);
            b1.intoMemorySegment(Memory.ALL, output1 + at + 64, ORDER);
        }
    }
}
