/** The state of the quarantine, as a pure fold. */
@NullMarked
package io.cyxcloud.infra.quarantine.core;

import org.jspecify.annotations.NullMarked;
