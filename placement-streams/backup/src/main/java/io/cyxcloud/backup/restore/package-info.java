/** Rebuilds the event log on new brokers from the cluster's backup or from an export. */
@NullMarked
package io.cyxcloud.backup.restore;

import org.jspecify.annotations.NullMarked;
