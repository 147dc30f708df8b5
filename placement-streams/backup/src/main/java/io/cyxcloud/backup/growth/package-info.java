/** Raises the partition count of a running cluster. */
@NullMarked
package io.cyxcloud.backup.growth;

import org.jspecify.annotations.NullMarked;
