/** The admin endpoints for encryption keys. */
@NullMarked
package io.cyxcloud.server.admin.keys;

import org.jspecify.annotations.NullMarked;
