/** Loads and reloads a process's TLS files, independently of the transport. */
@NullMarked
package io.cyxcloud.events.tls;

import org.jspecify.annotations.NullMarked;
