/** Folds quarantine events into the list of skipped records. Pure. */
@NullMarked
package io.cyxcloud.admin.quarantine.core;

import org.jspecify.annotations.NullMarked;
