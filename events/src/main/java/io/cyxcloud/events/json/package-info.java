/** The JSON mapper that all modules share. */
@NullMarked
package io.cyxcloud.events.json;

import org.jspecify.annotations.NullMarked;
