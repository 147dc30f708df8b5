/** A Kafka Connect converter for CyxCloud events. */
@NullMarked
package io.cyxcloud.tools.connect;

import org.jspecify.annotations.NullMarked;
