/** Stores the log's backup in the cluster itself, and finds it on the disks without metadata. */
@NullMarked
package io.cyxcloud.backup.files;

import org.jspecify.annotations.NullMarked;
