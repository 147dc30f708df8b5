package io.cyxcloud.perf.compare;

import io.cyxcloud.perf.measure.Median;
import io.cyxcloud.perf.s3.S3Load.Burst;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * One server's measurements of one workload. Figures per request are not finite for a turn in which
 * no request succeeded.
 *
 * @param server the product's name
 * @param turns one per round
 * @param betweenTurns the server's usage outside its own turns, until the next workload began
 * @param idleCores the server's CPU usage when it has nothing to do; 0 if not measured
 */
record Series(String server, List<Turn> turns, Usage betweenTurns, double idleCores) {
    /** A burst of requests, and the work that was done while it ran. */
    record Turn(
            Burst burst, double serverCpuSeconds, double clientCpuSeconds, DeviceWork devices) {}

    Series {
        turns = List.copyOf(turns);
    }

    double perSecond(int round) {
        return burst(round).count() / burst(round).seconds();
    }

    /** Returns the server's CPU seconds per request, including deferred work. */
    double cpuSeconds(int round) {
        return turns.get(round).serverCpuSeconds() / burst(round).count() + deferredCpuSeconds();
    }

    /** Returns the CPU seconds per request that the server used between turns, beyond idling. */
    double deferredCpuSeconds() {
        long count = turns.stream().mapToLong(turn -> turn.burst().count()).sum();
        return Math.max(0, betweenTurns.cpuSeconds() - idleCores * betweenTurns.seconds()) / count;
    }

    double clientCpuSeconds(int round) {
        return turns.get(round).clientCpuSeconds() / burst(round).count();
    }

    double flushes(int round) {
        return turns.get(round).devices().flushes() / burst(round).count();
    }

    double writtenBytes(int round) {
        return turns.get(round).devices().writtenBytes() / burst(round).count();
    }

    Burst burst(int round) {
        return turns.get(round).burst();
    }

    /** Returns the median of a figure over the rounds. */
    double median(IntToDoubleFunction ofRound) {
        return Median.of(IntStream.range(0, turns.size()).mapToDouble(ofRound).toArray());
    }

    /** Returns the number of failed requests in all turns, by kind. */
    SortedMap<String, Long> errors() {
        SortedMap<String, Long> errors = new TreeMap<>();
        for (Turn turn : turns) {
            turn.burst().errors().forEach((kind, count) -> errors.merge(kind, count, Long::sum));
        }
        return errors;
    }
}
