/** Scans for versions and uploads that lifecycle rules have expired. */
@NullMarked
package io.cyxcloud.placement.lifecycle;

import org.jspecify.annotations.NullMarked;
