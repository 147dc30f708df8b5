/** End-to-end tests of users and authorization. */
@NullMarked
package io.cyxcloud.e2e.access;

import org.jspecify.annotations.NullMarked;
