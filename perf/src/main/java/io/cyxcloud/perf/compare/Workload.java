package io.cyxcloud.perf.compare;

import java.util.List;
import java.util.OptionalDouble;

/**
 * One row of a comparison.
 *
 * @param name identifies the workload in options and reports
 * @param objectBytes the size of each object
 * @param requestBytes the bytes that each request transfers; less than an object for ranged reads
 * @param concurrency the number of requests in flight
 * @param disksDown the number of disks that are pulled beforehand
 * @param target the highest acceptable median ratio, if there is one for this peer
 */
record Workload(
        String name,
        Verb verb,
        int objectBytes,
        int requestBytes,
        int concurrency,
        Layout layout,
        int disksDown,
        Metric metric,
        OptionalDouble target) {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;
    private static final int GIB = 1 << 30;
    private static final int CONCURRENCY = 8;

    /** Larger objects run the same code, but one request could outlast the warm-up. */
    private static final int WARMUP_OBJECT_BYTES_MAX = 16 * MIB;

    enum Verb {
        PUT,
        GET
    }

    /** The quantity whose ratio has a target. A lower ratio is always better. */
    enum Metric {
        /** The subject's CPU time per request, divided by the peer's. */
        CPU("CPU time"),
        /** The peer's throughput, divided by the subject's. */
        TIME("elapsed time"),
        /** The subject's median latency, divided by the peer's. */
        LATENCY("latency"),
        /** The latency of the subject's first request after a start, divided by its warm p50. */
        FIRST("first to warm");

        private final String label;

        Metric(String label) {
            this.label = label;
        }

        String label() {
            return label;
        }
    }

    /**
     * The workloads to compare with MinIO on four disks, in running order. The smallest PUT is
     * last, so that the packing of its objects a minute later is charged to it.
     */
    static final List<Workload> AGAINST_MINIO =
            List.of(
                    of("put-16mib", Verb.PUT, 16 * MIB).expect(Metric.CPU, 1.5),
                    of("get-16mib", Verb.GET, 16 * MIB).expect(Metric.CPU, 0.9),
                    of("put-1mib", Verb.PUT, MIB).expect(Metric.CPU, 1.0),
                    of("get-1mib", Verb.GET, MIB).expect(Metric.CPU, 0.6),
                    of("put-64kib", Verb.PUT, 64 * KIB).expect(Metric.CPU, 0.7),
                    of("get-64kib", Verb.GET, 64 * KIB).expect(Metric.CPU, 0.5),
                    of("get-4kib", Verb.GET, 4 * KIB).expect(Metric.CPU, 0.5),
                    of("put-4kib", Verb.PUT, 4 * KIB).expect(Metric.CPU, 0.5));

    /** The same for disks with a slow flush. */
    static final List<Workload> ON_SLOW_DISKS =
            List.of(
                    of("put-1mib-x1", Verb.PUT, MIB).inFlight(1).expect(Metric.LATENCY, 2.5),
                    of("put-1mib-x8", Verb.PUT, MIB).expect(Metric.TIME, 1 / 0.6),
                    of("put-64kib-x1", Verb.PUT, 64 * KIB).inFlight(1).expect(Metric.LATENCY, 3),
                    of("put-64kib-x8", Verb.PUT, 64 * KIB).expect(Metric.TIME, 1 / 0.6),
                    of("put-64kib-x64", Verb.PUT, 64 * KIB)
                            .inFlight(64)
                            .expect(Metric.TIME, 1 / 1.5),
                    of("put-4kib-x8", Verb.PUT, 4 * KIB).expect(Metric.TIME, 1),
                    of("put-4kib-x64", Verb.PUT, 4 * KIB)
                            .inFlight(64)
                            .expect(Metric.TIME, 1 / 1.5));

    /**
     * The workloads to compare with another checkout, in running order. Pulled disks stay down, so
     * that workload is last.
     */
    static final List<Workload> AGAINST_BASELINE =
            List.of(
                    of("put-16mib-first", Verb.PUT, 16 * MIB).inFlight(1).expect(Metric.FIRST, 3),
                    of("put-1gib", Verb.PUT, GIB).inFlight(1).expect(Metric.TIME, 1),
                    of("get-1gib", Verb.GET, GIB).inFlight(1).expect(Metric.TIME, 1),
                    of("get-64kib-range", Verb.GET, 16 * MIB)
                            .range(64 * KIB)
                            .expect(Metric.TIME, 1),
                    of("put-1mib-x256", Verb.PUT, MIB).inFlight(256).expect(Metric.TIME, 1),
                    of("get-1mib-x256", Verb.GET, MIB).inFlight(256).expect(Metric.TIME, 1),
                    of("put-16mib-tcp", Verb.PUT, 16 * MIB).overTcp(0).expect(Metric.CPU, 1),
                    of("get-16mib-tcp", Verb.GET, 16 * MIB).overTcp(0).expect(Metric.CPU, 1),
                    of("get-16mib-degraded", Verb.GET, 16 * MIB).overTcp(2).expect(Metric.TIME, 1));

    /** Returns a workload of whole objects with 8 in flight, direct calls and no target. */
    static Workload of(String name, Verb verb, int sizeBytes) {
        return new Workload(
                name,
                verb,
                sizeBytes,
                sizeBytes,
                CONCURRENCY,
                Layout.DIRECT,
                0,
                Metric.CPU,
                OptionalDouble.empty());
    }

    Workload expect(Metric measured, double ratioMax) {
        return new Workload(
                name,
                verb,
                objectBytes,
                requestBytes,
                concurrency,
                layout,
                disksDown,
                measured,
                OptionalDouble.of(ratioMax));
    }

    Workload withoutTarget() {
        return new Workload(
                name,
                verb,
                objectBytes,
                requestBytes,
                concurrency,
                layout,
                disksDown,
                metric,
                OptionalDouble.empty());
    }

    Workload inFlight(int count) {
        return new Workload(
                name, verb, objectBytes, requestBytes, count, layout, disksDown, metric, target);
    }

    Workload range(int lengthBytes) {
        return new Workload(
                name,
                verb,
                objectBytes,
                lengthBytes,
                concurrency,
                layout,
                disksDown,
                metric,
                target);
    }

    Workload overTcp(int pulledCount) {
        return new Workload(
                name,
                verb,
                objectBytes,
                requestBytes,
                concurrency,
                Layout.TCP,
                pulledCount,
                metric,
                target);
    }

    /** Returns the requests that warm a server up for this workload. */
    Workload forWarmup() {
        return of(name, verb, Math.min(objectBytes, WARMUP_OBJECT_BYTES_MAX))
                .range(Math.min(requestBytes, WARMUP_OBJECT_BYTES_MAX))
                .inFlight(Math.min(concurrency, CONCURRENCY));
    }
}
