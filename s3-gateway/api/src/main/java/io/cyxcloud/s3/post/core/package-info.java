/** Fields, policy and signature of a POST Object form. Pure. */
@NullMarked
package io.cyxcloud.s3.post.core;

import org.jspecify.annotations.NullMarked;
