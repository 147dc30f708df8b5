package io.cyxcloud.runtime.config;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Finds the setting, command or option that a mistyped name stands for. Pure. */
public final class Spelling {
    private Spelling() {}

    /** Returns the known name with the smallest edit distance, or null if none is close enough. */
    public static @Nullable String nearest(String name, Collection<String> known, int editsMax) {
        String best = null;
        int bestEdits = Math.min(editsMax, name.length() / 2 + 1) + 1;
        for (String candidate : known) {
            int edits = editDistance(name, candidate);
            if (edits < bestEdits) {
                best = candidate;
                bestEdits = edits;
            }
        }
        return best;
    }

    /**
     * Returns the Levenshtein distance, counting a transposition of adjacent characters as one
     * edit.
     */
    private static int editDistance(String a, String b) {
        int[][] cost = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int same = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
                cost[i][j] =
                        Math.min(
                                Math.min(cost[i - 1][j], cost[i][j - 1]) + 1,
                                cost[i - 1][j - 1] + same);
                if (i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[a.length()][b.length()];
    }
}
