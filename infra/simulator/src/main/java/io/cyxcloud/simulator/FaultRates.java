package io.cyxcloud.simulator;

/**
 * Fault rates per year. Each kind of fault is a Poisson process.
 *
 * @param nodeLosses per node: the node is lost permanently and later replaced
 * @param diskLosses per node: one disk loses all its data
 * @param rotten per node: scrubbing finds a corrupt shard
 * @param nodeOutages per node: the node is temporarily down and keeps its data
 * @param flaps per node: a series of short outages
 * @param slowdowns per node: operations temporarily take ten times as long
 * @param rackOutages per rack
 * @param datacenterOutages per datacenter
 * @param rackLosses per rack: all its nodes are lost permanently at once
 * @param cutOffs per cluster: more than a third of the nodes cannot reach the log
 * @param logPauses per cluster: no record is delivered for a while
 * @param repairRestarts per repair process or agent: another one takes over its work
 */
public record FaultRates(
        double nodeLosses,
        double diskLosses,
        double rotten,
        double nodeOutages,
        double flaps,
        double slowdowns,
        double rackOutages,
        double datacenterOutages,
        double rackLosses,
        double cutOffs,
        double logPauses,
        double repairRestarts) {

    public FaultRates {
        for (double rate :
                new double[] {
                    nodeLosses,
                    diskLosses,
                    rotten,
                    nodeOutages,
                    flaps,
                    slowdowns,
                    rackOutages,
                    datacenterOutages,
                    rackLosses,
                    cutOffs,
                    logPauses,
                    repairRestarts
                }) {
            if (!(rate >= 0) || Double.isInfinite(rate)) {
                throw new IllegalArgumentException("expected rates of 0 or more a year: " + rate);
            }
        }
    }
}
