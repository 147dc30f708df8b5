package io.cyxcloud.perf.metadata;

import io.cyxcloud.perf.measure.Median;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Whether a load met its performance target, judged by the medians of its rounds. No operation may
 * fail.
 */
record TargetCheck(boolean met, String text) {
    /** Slightly below 1, because a fixed-rate run is timed until its last response. */
    private static final double ACHIEVED_RATE_MIN = 0.99;

    private static final double GROWTH_MAX = 1.10;

    static TargetCheck ofSpeed(MetadataLoad load, List<MetadataRound> rounds) {
        double perSecond = median(rounds, round -> round.result().perSecond());
        double p99Ms = median(rounds, MetadataRound::p99Ms);
        long failed = rounds.stream().mapToLong(round -> round.result().failed()).sum();
        String text =
                "%s at %d keys: %.0f/s (target %d)"
                        .formatted(
                                load.label, rounds.getFirst().keys(), perSecond, load.perSecondMin);
        if (!load.isFixedRate()) {
            return new TargetCheck(perSecond >= load.perSecondMin, text);
        }
        String latencyTarget =
                Double.isFinite(load.p99MsBelow)
                        ? " (target under %.0f)".formatted(load.p99MsBelow)
                        : "";
        return new TargetCheck(
                perSecond >= ACHIEVED_RATE_MIN * load.perSecondMin
                        && p99Ms < load.p99MsBelow
                        && failed == 0,
                "%s, p99 %.2f ms%s, %d failed".formatted(text, p99Ms, latencyTarget, failed));
    }

    /** Checks how much {@link MetadataRound#cost} grows from a small key count to a large one. */
    static TargetCheck ofGrowth(
            MetadataLoad load, List<MetadataRound> few, List<MetadataRound> many) {
        double growth = median(many, MetadataRound::cost) / median(few, MetadataRound::cost);
        return new TargetCheck(
                growth <= GROWTH_MAX,
                "%s from %d to %d keys: %.2f times the cost (at most %.2f)"
                        .formatted(
                                load.label,
                                few.getFirst().keys(),
                                many.getFirst().keys(),
                                growth,
                                GROWTH_MAX));
    }

    String line() {
        return (met ? "met     " : "MISSED  ") + text;
    }

    private static double median(
            List<MetadataRound> rounds, ToDoubleFunction<MetadataRound> metric) {
        return Median.of(rounds.stream().mapToDouble(metric).toArray());
    }
}
