package io.cyxcloud.perf.compare;

import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One row of a comparison.
 *
 * @param name identifies the workload in options and reports
 * @param concurrency the number of requests in flight
 * @param target the highest acceptable median ratio, if there is one for this setup
 */
record Workload(
        String name,
        Verb verb,
        int objectBytes,
        int concurrency,
        Metric metric,
        OptionalDouble target) {
    private static final Pattern NAME =
            Pattern.compile("(put|get)-([1-9]\\d{0,2}|1024)([km])ib-x([1-9]\\d{0,2})");

    /** Larger objects run the same code, but one request could outlast the warm-up. */
    private static final int WARMUP_OBJECT_BYTES_MAX = 16 << 20;

    private static final int WARMUP_CONCURRENCY_MAX = 8;

    enum Verb {
        PUT,
        GET,
        SYNC
    }

    /** The quantity whose ratio has a target. A lower ratio is always better. */
    enum Metric {
        /** The subject's CPU time per request, divided by the peer's. */
        CPU("CPU time"),
        /** The peer's throughput, divided by the subject's. */
        TIME("elapsed time"),
        /** The subject's median latency, divided by the peer's. */
        LATENCY("latency");

        private final String label;

        Metric(String label) {
            this.label = label;
        }

        String label() {
            return label;
        }
    }

    /** {@code aws s3 sync} with its default of 10 requests in flight. Each file counts as one. */
    static final Workload SYNC =
            new Workload("sync", Verb.SYNC, 0, 10, Metric.TIME, OptionalDouble.empty());

    /** The PUT whose device flushes have a target. */
    static final Workload LONE_PUT = of("put-64kib-x1");

    /**
     * The default workloads in running order, with their targets against MinIO on four disks. The
     * smallest PUT is last, so that the later packing of its objects is charged to it.
     */
    static final List<Workload> ON_FAST_DISKS =
            List.of(
                    of("put-16mib-x8").expect(Metric.CPU, 1.5),
                    of("get-16mib-x8").expect(Metric.CPU, 0.9),
                    of("put-1mib-x8").expect(Metric.CPU, 1.0),
                    of("get-1mib-x8").expect(Metric.CPU, 0.6),
                    LONE_PUT,
                    of("put-64kib-x8").expect(Metric.CPU, 0.7),
                    of("put-64kib-x64"),
                    of("get-64kib-x8").expect(Metric.CPU, 0.5),
                    of("get-4kib-x8").expect(Metric.CPU, 0.5),
                    of("put-4kib-x8").expect(Metric.CPU, 0.5));

    /** The same for disks with a slow flush. */
    static final List<Workload> ON_SLOW_DISKS =
            List.of(
                    of("put-1mib-x1").expect(Metric.LATENCY, 2.5),
                    of("put-1mib-x8").expect(Metric.TIME, 1 / 0.6),
                    LONE_PUT.expect(Metric.LATENCY, 3),
                    of("put-64kib-x8").expect(Metric.TIME, 1 / 0.6),
                    of("put-64kib-x64").expect(Metric.TIME, 1 / 1.5),
                    of("put-4kib-x8").expect(Metric.TIME, 1),
                    of("put-4kib-x64").expect(Metric.TIME, 1 / 1.5));

    /** Returns the workload of a name such as {@code put-64kib-x8}, without a target. */
    static Optional<Workload> parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(
                new Workload(
                        name,
                        parts.group(1).equals("put") ? Verb.PUT : Verb.GET,
                        Integer.parseInt(parts.group(2)) << (parts.group(3).equals("k") ? 10 : 20),
                        Integer.parseInt(parts.group(4)),
                        Metric.TIME,
                        OptionalDouble.empty()));
    }

    static Workload of(String name) {
        return parse(name).orElseThrow();
    }

    Workload expect(Metric measured, double ratioMax) {
        return new Workload(
                name, verb, objectBytes, concurrency, measured, OptionalDouble.of(ratioMax));
    }

    Workload withoutTarget() {
        return new Workload(name, verb, objectBytes, concurrency, metric, OptionalDouble.empty());
    }

    /** Returns the requests that warm a server up for this workload. */
    Stream<Workload> forWarmup() {
        if (verb == Verb.SYNC) {
            return Stream.of(of("put-4kib-x8"), of("put-64kib-x8"));
        }
        int sizeBytes = Math.min(objectBytes, WARMUP_OBJECT_BYTES_MAX);
        int inFlight = Math.min(concurrency, WARMUP_CONCURRENCY_MAX);
        return Stream.of(new Workload(name, verb, sizeBytes, inFlight, metric, target));
    }
}
