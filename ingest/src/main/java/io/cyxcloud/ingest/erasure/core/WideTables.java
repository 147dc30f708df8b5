package io.cyxcloud.ingest.erasure.core;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Lookup tables for 64-byte shuffles, which look up six bits at once. Immutable.
 *
 * <p>A byte is split into its low six bits and its high two. The product with the low six bits
 * takes one lookup. The high bits of <em>three</em> inputs form another six bits, and one lookup
 * gives the sum of their three products. Three products therefore take 4 lookups, where nibble
 * tables need 6. Each leftover column has its own table for the high bits, which repeats every four
 * entries.
 *
 * <pre>
 * for each row:  | group: low c0 | low c1 | low c2 | high c0 c1 c2 | next group ... | low c | high c | ...
 *                  64 bytes each
 * </pre>
 *
 * The tables are off-heap so that each starts on a cache line. In an array, every load would touch
 * two lines.
 */
final class WideTables {
    static final int TABLE_BYTES = 64;
    static final int GROUP_COLUMNS = 3;
    static final int GROUP_BYTES = (GROUP_COLUMNS + 1) * TABLE_BYTES;
    static final int SINGLE_BYTES = 2 * TABLE_BYTES;

    private final MemorySegment tables;
    private final int rowBytes;

    WideTables(Coefficients coefficients) {
        int groups = coefficients.columnCount() / GROUP_COLUMNS;
        int singles = coefficients.columnCount() % GROUP_COLUMNS;
        this.rowBytes = groups * GROUP_BYTES + singles * SINGLE_BYTES;
        this.tables =
                Arena.ofAuto().allocate((long) rowBytes * coefficients.rowCount(), TABLE_BYTES);
        for (int row = 0; row < coefficients.rowCount(); row++) {
            fillRow(coefficients, row, groups);
        }
    }

    /** Returns the address of a row's first table. It is valid while this object is reachable. */
    long address(int row) {
        return tables.address() + (long) row * rowBytes;
    }

    private void fillRow(Coefficients coefficients, int row, int groups) {
        long at = (long) row * rowBytes;
        int column = 0;
        for (int group = 0; group < groups; group++) {
            int[] factors = new int[GROUP_COLUMNS];
            for (int i = 0; i < GROUP_COLUMNS; i++) {
                factors[i] = coefficients.at(row, column++);
                fillLow(at, factors[i]);
                at += TABLE_BYTES;
            }
            fillHigh(at, factors[0], factors[1], factors[2]);
            at += TABLE_BYTES;
        }
        while (column < coefficients.columnCount()) {
            int coefficient = coefficients.at(row, column++);
            fillLow(at, coefficient);
            fillHigh(at + TABLE_BYTES, coefficient, 0, 0);
            at += SINGLE_BYTES;
        }
    }

    private void fillLow(long at, int coefficient) {
        for (int low = 0; low < TABLE_BYTES; low++) {
            set(at + low, Galois.multiply(coefficient, low));
        }
    }

    private void fillHigh(long at, int c0, int c1, int c2) {
        for (int bits = 0; bits < TABLE_BYTES; bits++) {
            int sum = Galois.multiply(c0, (bits & 3) << 6);
            sum ^= Galois.multiply(c1, (bits >> 2 & 3) << 6);
            sum ^= Galois.multiply(c2, (bits >> 4) << 6);
            set(at + bits, sum);
        }
    }

    private void set(long at, int value) {
        tables.set(ValueLayout.JAVA_BYTE, at, (byte) value);
    }
}
