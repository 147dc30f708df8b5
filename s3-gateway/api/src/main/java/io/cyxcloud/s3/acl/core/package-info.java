/** Parses and renders ACL documents and headers. Pure. */
@NullMarked
package io.cyxcloud.s3.acl.core;

import org.jspecify.annotations.NullMarked;
