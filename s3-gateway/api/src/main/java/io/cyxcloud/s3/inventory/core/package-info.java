/** Inventory configuration, manifests and row formats. Pure. */
@NullMarked
package io.cyxcloud.s3.inventory.core;

import org.jspecify.annotations.NullMarked;
