/** Handlers for ACLs and object ownership. */
@NullMarked
package io.cyxcloud.s3.acl;

import org.jspecify.annotations.NullMarked;
