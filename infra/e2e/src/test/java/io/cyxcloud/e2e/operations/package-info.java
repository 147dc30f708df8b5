/** End-to-end tests of the console, metrics, traces and diagnostics. */
@NullMarked
package io.cyxcloud.e2e.operations;

import org.jspecify.annotations.NullMarked;
