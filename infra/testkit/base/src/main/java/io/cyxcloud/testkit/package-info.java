/** Test fixtures that every module above {@code events} can use. */
@NullMarked
package io.cyxcloud.testkit;

import org.jspecify.annotations.NullMarked;
