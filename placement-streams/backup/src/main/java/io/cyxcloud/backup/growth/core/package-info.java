/** Decides the steps of a growth of the partition count. Pure. */
@NullMarked
package io.cyxcloud.backup.growth.core;

import org.jspecify.annotations.NullMarked;
