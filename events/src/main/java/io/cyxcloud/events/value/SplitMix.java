package io.cyxcloud.events.value;

import java.util.UUID;

/** The SplitMix64 finalizer (Steele, Lea and Flood, OOPSLA 2014). Its results are stored. */
public final class SplitMix {
    private SplitMix() {}

    public static long mix(long hash, UUID id) {
        return mix(mix(hash ^ id.getMostSignificantBits()) ^ id.getLeastSignificantBits());
    }

    public static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
