/** Authorizes requests against policies and ACLs. */
@NullMarked
package io.cyxcloud.s3.auth;

import org.jspecify.annotations.NullMarked;
