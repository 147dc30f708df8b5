/** Log time: how it follows the brokers' clock, and how far it trusts other clocks. */
@NullMarked
package io.cyxcloud.placement.core.time;

import org.jspecify.annotations.NullMarked;
