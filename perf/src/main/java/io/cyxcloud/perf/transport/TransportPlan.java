package io.cyxcloud.perf.transport;

/**
 * The parameters of a transport benchmark run.
 *
 * @param sizeBytes the payload size of a request
 * @param concurrency the number of requests in flight
 * @param seconds the measured duration
 * @param warmupSeconds the duration of the unmeasured warm-up
 */
record TransportPlan(int sizeBytes, int concurrency, int seconds, int warmupSeconds) {
    private static final int SIZE_BYTES_MAX = 32 << 20;

    TransportPlan {
        inRange("size", sizeBytes, 1, SIZE_BYTES_MAX);
        inRange("concurrency", concurrency, 1, 128);
        inRange("seconds", seconds, 1, 600);
        inRange("warm-up seconds", warmupSeconds, 0, 600);
    }

    private static void inRange(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", expected " + min + ".." + max);
        }
    }
}
