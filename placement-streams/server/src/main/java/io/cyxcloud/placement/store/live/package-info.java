/**
 * The stores of running tasks. Each one knows its own changelog position, and starts from a local
 * snapshot or from a checkpoint, so that Kafka Streams restores only the tail of its changelog.
 */
@NullMarked
package io.cyxcloud.placement.store.live;

import org.jspecify.annotations.NullMarked;
