/**
 * Immutable, validated value types shared by all modules: ids, redundancy schemes and the cluster
 * map.
 */
@NullMarked
package io.cyxcloud.events.value;

import org.jspecify.annotations.NullMarked;
