/** JSON rendering of events. */
@NullMarked
package io.cyxcloud.runtime.json;

import org.jspecify.annotations.NullMarked;
