/** The cluster's certificate authority and root credentials. */
@NullMarked
package io.cyxcloud.server.pki;

import org.jspecify.annotations.NullMarked;
