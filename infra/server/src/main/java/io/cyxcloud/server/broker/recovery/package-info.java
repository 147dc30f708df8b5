/** Verifies the files of a log replica, and repairs them from the other replicas (D420). */
@NullMarked
package io.cyxcloud.server.broker.recovery;

import org.jspecify.annotations.NullMarked;
