/** Admin endpoints that erase objects and follow their removal from the disks. */
@NullMarked
package io.cyxcloud.server.admin.erasure;

import org.jspecify.annotations.NullMarked;
