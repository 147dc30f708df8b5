package io.cyxcloud.simulator;

/**
 * The result of a run in which every invariant held.
 *
 * @param faults the number of injected faults
 * @param events the number of events in the history
 * @param digest the history digest, which is equal for equal plans
 * @param quietMs the time from the last fault until full redundancy
 */
public record SimulationOutcome(
        SimulationPlan plan,
        SimMeasurements measured,
        int faults,
        long events,
        String digest,
        long quietMs) {}
