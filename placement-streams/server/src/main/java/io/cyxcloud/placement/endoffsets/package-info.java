/**
 * Implements {@link io.cyxcloud.placement.query.EndOffsetSource} on Kafka's internal network and
 * request classes, which may change in any Kafka release. No other package uses them.
 *
 * <p>Every linearizable read waits for an end offset. With {@code Admin.listOffsets} instead, small
 * GETs lost 19% of their throughput on two cores.
 */
@NullMarked
package io.cyxcloud.placement.endoffsets;

import org.jspecify.annotations.NullMarked;
