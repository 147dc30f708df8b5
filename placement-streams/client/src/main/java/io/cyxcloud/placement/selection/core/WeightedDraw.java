package io.cyxcloud.placement.selection.core;

import io.cyxcloud.events.value.ChunkId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * Deterministic weighted sampling by hashing. Draws a fixed number of items for a chunk, each in
 * proportion to its weight. The same arguments give the same result, and changing one weight
 * changes few results.
 *
 * <p>Each share has an expected count that is proportional to its weight and clamped to its bounds,
 * with the excess spread over the other shares. The integer part is assigned directly. The
 * fractions p are drawn by rank, where u is the hash of (chunk, name) in (0, 1):
 *
 * <ul>
 *   <li>To draw one, the smallest -ln(1-u)/p wins. This is plain weighted rendezvous hashing and is
 *       exact.
 *   <li>To draw all but one, the same method picks the one to omit. This is also exact.
 *   <li>Otherwise, Pareto sampling (Rosén 1997) picks the smallest u/(1-u) * (1-p)/p. The error is
 *       about 5% for a handful of items and falls quickly with more. Plain weighted rendezvous
 *       hashing would underweight large disks here.
 * </ul>
 */
final class WeightedDraw {
    /** An item that is drawn between {@code countMin} and {@code countMax} times. */
    record Share(String name, double weight, int countMin, int countMax) {
        boolean allows(double times) {
            return countMin <= times && times <= countMax;
        }
    }

    private static final double ROUNDING = 1e-9;

    private WeightedDraw() {}

    /**
     * Returns how often each share is drawn. The counts add up to {@code count}, or to the sum of
     * the maximums if that is smaller.
     */
    static Map<String, Integer> draw(List<Share> shares, ChunkId chunk, int count) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        int countMax = 0;
        for (Share share : shares) {
            counts.put(share.name(), share.countMax());
            countMax += share.countMax();
        }
        if (count >= countMax) {
            return counts;
        }
        double[] expected = expected(shares, count);
        List<Candidate> candidates = new ArrayList<>();
        int remaining = count;
        for (int i = 0; i < expected.length; i++) {
            int integerPart = (int) Math.floor(expected[i] + ROUNDING);
            double fraction = expected[i] - integerPart;
            String name = shares.get(i).name();
            counts.put(name, integerPart);
            remaining -= integerPart;
            if (fraction > ROUNDING) {
                candidates.add(new Candidate(name, uniform(chunk, name), fraction));
            }
        }
        ToDoubleFunction<Candidate> rank = rank(remaining, candidates.size());
        candidates.stream()
                .sorted(Comparator.comparingDouble(rank).thenComparing(Candidate::name))
                .limit(remaining)
                .forEach(winner -> counts.merge(winner.name(), 1, Integer::sum));
        return counts;
    }

    /**
     * Computes expected counts by water-filling: c * weight, clamped to each share's bounds, with c
     * chosen so that the sum is {@code count}.
     */
    private static double[] expected(List<Share> shares, int count) {
        double unclampedScale = count / shares.stream().mapToDouble(Share::weight).sum();
        if (shares.stream().allMatch(share -> share.allows(unclampedScale * share.weight()))) {
            return shares.stream().mapToDouble(share -> unclampedScale * share.weight()).toArray();
        }
        double low = 0;
        double high = 1;
        while (sum(shares, high) < count - ROUNDING && high < Double.MAX_VALUE / 2) {
            high *= 2;
        }
        for (int i = 0; i < 200 && high - low > high * 1e-15; i++) {
            double middle = (low + high) / 2;
            if (sum(shares, middle) < count) {
                low = middle;
            } else {
                high = middle;
            }
        }
        double[] expected = new double[shares.size()];
        for (int i = 0; i < expected.length; i++) {
            expected[i] = clampedCount(shares.get(i), high, shares);
        }
        return expected;
    }

    private static double sum(List<Share> shares, double scale) {
        double sum = 0;
        for (Share share : shares) {
            sum += clampedCount(share, scale, shares);
        }
        return sum;
    }

    private static double clampedCount(Share share, double scale, List<Share> shares) {
        double weight = share.weight() / shares.getFirst().weight();
        return Math.clamp(scale * weight, share.countMin(), share.countMax());
    }

    /** Returns the hash of the chunk and the name as a number in (0, 1). */
    static double uniform(ChunkId chunk, String name) {
        long hash = mix(chunk.stream().value().getMostSignificantBits());
        hash = mix(hash ^ chunk.stream().value().getLeastSignificantBits());
        hash = mix(hash ^ chunk.index());
        for (int i = 0; i < name.length(); i++) {
            hash = (hash ^ name.charAt(i)) * 0x100000001B3L; // FNV-1a
        }
        return ((mix(hash) >>> 11) + 0.5) * 0x1.0p-53;
    }

    /** The finalizer of SplitMix64. */
    private static long mix(long value) {
        long z = value + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    private static ToDoubleFunction<Candidate> rank(int drawn, int candidateCount) {
        if (drawn == 1) {
            return c -> -StrictMath.log(1 - c.u()) / c.fraction();
        }
        if (drawn == candidateCount - 1) {
            return c -> StrictMath.log(c.u()) / (1 - c.fraction());
        }
        return c -> c.u() / (1 - c.u()) * ((1 - c.fraction()) / c.fraction());
    }

    private record Candidate(String name, double u, double fraction) {}
}
