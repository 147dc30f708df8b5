/** Parses and evaluates replication rules. */
@NullMarked
package io.cyxcloud.s3.replication.core;

import org.jspecify.annotations.NullMarked;
