/** Recovers objects from the disks when the log and all its exports are lost. */
@NullMarked
package io.cyxcloud.tools.salvage;

import org.jspecify.annotations.NullMarked;
