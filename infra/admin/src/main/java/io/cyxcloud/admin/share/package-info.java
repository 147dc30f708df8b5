/** Admin routes for share links, which are presigned URLs. */
@NullMarked
package io.cyxcloud.admin.share;

import org.jspecify.annotations.NullMarked;
