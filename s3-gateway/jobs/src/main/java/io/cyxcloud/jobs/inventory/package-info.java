/** Generates the inventory reports that are due. */
@NullMarked
package io.cyxcloud.jobs.inventory;

import org.jspecify.annotations.NullMarked;
