/** The end-to-end test of a power cut. */
@NullMarked
package io.cyxcloud.e2e.powercut;

import org.jspecify.annotations.NullMarked;
