/** The admin endpoints for encryption keys. */
@NullMarked
package io.cyxcloud.admin.keys;

import org.jspecify.annotations.NullMarked;
