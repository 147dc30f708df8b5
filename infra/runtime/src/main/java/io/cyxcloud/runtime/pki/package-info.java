/** The cluster's certificate authority and root credentials. */
@NullMarked
package io.cyxcloud.runtime.pki;

import org.jspecify.annotations.NullMarked;
