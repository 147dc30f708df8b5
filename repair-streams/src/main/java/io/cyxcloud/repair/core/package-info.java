/** Decides which chunks to repair, when, and on which disks. Pure. */
@NullMarked
package io.cyxcloud.repair.core;

import org.jspecify.annotations.NullMarked;
