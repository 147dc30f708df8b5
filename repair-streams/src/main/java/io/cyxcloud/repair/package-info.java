/** Starts the repair service: the repair topology, the agent and the rebalancer. */
@NullMarked
package io.cyxcloud.repair;

import org.jspecify.annotations.NullMarked;
