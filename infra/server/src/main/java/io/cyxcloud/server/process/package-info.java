/** Child process supervision, signals, startup progress and logging setup. */
@NullMarked
package io.cyxcloud.server.process;

import org.jspecify.annotations.NullMarked;
