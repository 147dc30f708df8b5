/** Handlers for S3 Inventory. */
@NullMarked
package io.cyxcloud.s3.inventory;

import org.jspecify.annotations.NullMarked;
