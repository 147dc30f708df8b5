/** Handles browser form uploads (POST Object). */
@NullMarked
package io.cyxcloud.s3.post;

import org.jspecify.annotations.NullMarked;
