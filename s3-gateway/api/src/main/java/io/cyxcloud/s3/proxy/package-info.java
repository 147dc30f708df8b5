/** Identifies the client of a request that arrives through trusted reverse proxies. */
@NullMarked
package io.cyxcloud.s3.proxy;

import org.jspecify.annotations.NullMarked;
