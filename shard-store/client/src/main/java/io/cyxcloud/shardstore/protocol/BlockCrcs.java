package io.cyxcloud.shardstore.protocol;

import java.util.Arrays;

/** CRC32C values of consecutive blocks. The wrapped array must not be modified. */
public final class BlockCrcs {
    private final int[] values;

    public BlockCrcs(int[] values) {
        this.values = values;
    }

    /** Returns the backing array, which callers must not modify. */
    public int[] values() {
        return values;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BlockCrcs that && Arrays.equals(values, that.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return values.length + " blocks";
    }
}
