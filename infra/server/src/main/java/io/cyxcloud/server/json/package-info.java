/** JSON rendering of events. */
@NullMarked
package io.cyxcloud.server.json;

import org.jspecify.annotations.NullMarked;
