/**
 * The S3 API as a table: every operation, and how the gateway treats each of its parameters,
 * headers and XML elements. Pure.
 */
@NullMarked
package io.cyxcloud.s3.operations.core;

import org.jspecify.annotations.NullMarked;
