/** Lists, copies and compares objects for cp, mv, mirror, migration and replication. */
@NullMarked
package io.cyxcloud.jobs.copy;

import org.jspecify.annotations.NullMarked;
