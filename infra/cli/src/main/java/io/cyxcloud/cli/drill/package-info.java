/** A disaster recovery drill on a temporary cluster. */
@NullMarked
package io.cyxcloud.cli.drill;

import org.jspecify.annotations.NullMarked;
