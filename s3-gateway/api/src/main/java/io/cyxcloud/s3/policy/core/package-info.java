/** Parses and evaluates bucket, identity and trust policies. Pure. */
@NullMarked
package io.cyxcloud.s3.policy.core;

import org.jspecify.annotations.NullMarked;
