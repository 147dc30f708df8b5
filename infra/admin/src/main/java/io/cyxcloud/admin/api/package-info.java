/** The types that all endpoints of the admin API share. */
@NullMarked
package io.cyxcloud.admin.api;

import org.jspecify.annotations.NullMarked;
