/** Writes objects that the gateway generates, such as access logs and inventories. */
@NullMarked
package io.cyxcloud.s3.delivery;

import org.jspecify.annotations.NullMarked;
