/** Administration of the event log through Kafka's public API. */
@NullMarked
package io.cyxcloud.runtime.log;

import org.jspecify.annotations.NullMarked;
