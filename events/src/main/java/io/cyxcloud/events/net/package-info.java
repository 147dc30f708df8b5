/** Network addresses that operators give. */
@NullMarked
package io.cyxcloud.events.net;

import org.jspecify.annotations.NullMarked;
