package io.cyxcloud.perf.metadata;

import io.cyxcloud.perf.measure.Median;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Whether a load reached what it has to, by the medians of its rounds; no operation may fail. */
record Verdict(boolean met, String text) {
    /** A paced load's time ends with its last answer, a little after its last request. */
    private static final double PACE_KEPT_MIN = 0.99;

    private static final double GROWTH_MAX = 1.10;

    static Verdict ofSpeed(Load load, List<Round> rounds) {
        double perSecond = median(rounds, round -> round.result().perSecond());
        double p99Ms = median(rounds, Round::p99Ms);
        long failed = rounds.stream().mapToLong(round -> round.result().failed()).sum();
        String text =
                "%s at %d keys: %.0f/s (floor %d)"
                        .formatted(
                                load.label, rounds.getFirst().keys(), perSecond, load.perSecondMin);
        if (!load.isPaced()) {
            return new Verdict(perSecond >= load.perSecondMin, text);
        }
        return new Verdict(
                perSecond >= PACE_KEPT_MIN * load.perSecondMin
                        && p99Ms < load.p99MsBelow
                        && failed == 0,
                "%s, p99 %.2f ms (to be under %.0f), %d failed"
                        .formatted(text, p99Ms, load.p99MsBelow, failed));
    }

    /** Of {@link Round#cost} from few keys to many. */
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
