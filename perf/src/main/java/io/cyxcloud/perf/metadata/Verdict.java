package io.cyxcloud.perf.metadata;

import io.cyxcloud.perf.measure.Median;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Whether a load met its performance target, judged by the medians of its rounds. No operation may fail.
 */
record Verdict(boolean met, String text) {
    /**
 * Slightly below 1, because a fixed-rate run is timed until its last response.
 */
    private static final double PACE_KEPT_MIN = 0.99;

    private static final double GROWTH_MAX = 1.10;

    static Verdict ofSpeed(Load load, List<Round> rounds) {
        double perSecond = median(rounds, round -> round.result().perSecond());
        double p99Ms = median(rounds, Round::p99Ms);
        long failed = rounds.stream().mapToLong(round -> round.result().failed()).sum();
        String text =
                "%s at %d keys: %.0f/s (target %d)".formatted(load.label, rounds.getFirst().keys(), perSecond, load.perSecondMin);
        if (!load.isPaced()) {
            return new Verdict(perSecond >= load.perSecondMin, text);
        }
        return new Verdict(
                perSecond >= PACE_KEPT_MIN * load.perSecondMin
                        && p99Ms < load.p99MsBelow
                        && failed == 0,
                "%s, p99 %.2f ms (target under %.0f), %d failed".formatted(text, p99Ms, load.p99MsBelow, failed));
    }

    /**
 * Checks how much {@link Round#cost} grows from a small key count to a large one.
 */
    static Verdict ofGrowth(Load load, List<Round> few, List<Round> many) {
        double growth = median(many, Round::cost) / median(few, Round::cost);
        return new Verdict(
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

    private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
        return Median.of(rounds.stream().mapToDouble(figure).toArray());
    }
}
