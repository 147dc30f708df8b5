/**
 * Turns heartbeats, timeouts and admin commands into membership events and the cluster map. Pure.
 */
@NullMarked
package io.cyxcloud.placement.membership.core;

import org.jspecify.annotations.NullMarked;
