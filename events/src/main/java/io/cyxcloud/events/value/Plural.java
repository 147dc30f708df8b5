package io.cyxcloud.events.value;

import java.util.Locale;

/** Writes a count with the matching form of its noun, for messages. Pure. */
public final class Plural {
    private Plural() {}

    /** Returns a text such as "1 shard" or "1,024 shards". */
    public static String of(long count, String noun) {
        return of(count, noun, noun + "s");
    }

    /** For irregular nouns, and for phrases such as "disk is" and "disks are". */
    public static String of(long count, String one, String many) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? one : many);
    }
}
