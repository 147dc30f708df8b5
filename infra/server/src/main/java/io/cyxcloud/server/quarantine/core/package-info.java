/** Folds quarantine events into the list of skipped records. Pure. */
@NullMarked
package io.cyxcloud.server.quarantine.core;

import org.jspecify.annotations.NullMarked;
