/** The topic catalogue: names, keys, partitions and retention. */
@NullMarked
package io.cyxcloud.events.topic;

import org.jspecify.annotations.NullMarked;
