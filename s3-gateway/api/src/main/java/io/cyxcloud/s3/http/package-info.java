/**
 * The HTTP server on Vert.x. Event loops only move bytes; each request runs on its own virtual
 * thread.
 */
@NullMarked
package io.cyxcloud.s3.http;

import org.jspecify.annotations.NullMarked;
