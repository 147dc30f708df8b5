package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.compare.Comparison.Verdict;

/**
 * A quantity that is measured once for each server; NaN where it is unknown.
 *
 * @param target the subject's highest acceptable value, or NaN for none
 */
record Figure(String name, double subject, double peer, double target) {
    Figure withoutTarget() {
        return new Figure(name, subject, peer, Double.NaN);
    }

    Verdict verdict() {
        if (Double.isNaN(target)) {
            return Verdict.NO_TARGET;
        }
        return subject <= target ? Verdict.MET : Verdict.MISSED;
    }
}
