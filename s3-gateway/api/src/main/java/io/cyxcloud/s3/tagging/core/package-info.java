/** Parses and renders tag sets. Pure. */
@NullMarked
package io.cyxcloud.s3.tagging.core;

import org.jspecify.annotations.NullMarked;
