/** The {@code Metadata} interface, its routes and its errors. */
@NullMarked
package io.cyxcloud.placement.api;

import org.jspecify.annotations.NullMarked;
