/** The stored state of jobs, which the bucket aggregate keeps. */
@NullMarked
package io.cyxcloud.events.job;

import org.jspecify.annotations.NullMarked;
