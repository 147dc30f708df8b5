package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.measure.Median;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Both servers' measurements of one workload. Ratios are taken within each round, because the speed
 * of a shared machine changes over time.
 */
record Comparison(Workload workload, Series subject, Series peer) {
    /** A ratio over the rounds. */
    record Ratio(double median, double min, double max) {}

    enum Verdict {
        MET,
        MISSED,
        NO_TARGET
    }

    List<Series> both() {
        return List.of(subject, peer);
    }

    /** Returns the ratio that the workload's target applies to. */
    Ratio ratio() {
        return switch (workload.metric()) {
            case CPU -> over(round -> subject.cpuSeconds(round) / peer.cpuSeconds(round));
            case TIME -> over(round -> peer.perSecond(round) / subject.perSecond(round));
            case LATENCY -> over(round -> subject.burst(round).p50Ms() / peer.burst(round).p50Ms());
        };
    }

    /** Returns the subject's throughput divided by the peer's. Here, higher is better. */
    Ratio throughputRatio() {
        return over(round -> subject.perSecond(round) / peer.perSecond(round));
    }

    /** A target is missed if the subject failed a request or the peer completed none in a turn. */
    Verdict verdict() {
        if (workload.target().isEmpty()) {
            return Verdict.NO_TARGET;
        }
        boolean valid =
                subject.errors().isEmpty()
                        && peer.turns().stream().allMatch(turn -> turn.burst().count() > 0);
        return valid && ratio().median() <= workload.target().getAsDouble()
                ? Verdict.MET
                : Verdict.MISSED;
    }

    private Ratio over(IntToDoubleFunction ofRound) {
        double[] sorted =
                IntStream.range(0, subject.turns().size()).mapToDouble(ofRound).sorted().toArray();
        return new Ratio(Median.of(sorted), sorted[0], sorted[sorted.length - 1]);
    }
}
