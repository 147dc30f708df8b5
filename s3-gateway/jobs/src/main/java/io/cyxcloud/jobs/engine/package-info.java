/** Runs jobs: their stored state, leases, threads, retries and rate limits. */
@NullMarked
package io.cyxcloud.jobs.engine;

import org.jspecify.annotations.NullMarked;
