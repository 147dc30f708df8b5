/** Parses and renders Object Lock documents and headers. Pure. */
@NullMarked
package io.cyxcloud.s3.lock.core;

import org.jspecify.annotations.NullMarked;
