/** Estimates chunk durability with a Markov chain and Monte Carlo runs. Pure. */
@NullMarked
package io.cyxcloud.simulator.durability;

import org.jspecify.annotations.NullMarked;
