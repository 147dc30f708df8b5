/** Runs CyxCloud in the tests of applications. Uses no other module, and only Java 17. */
@NullMarked
package io.cyxcloud.testcontainers;

import org.jspecify.annotations.NullMarked;
