/** Imports MinIO's users, groups, policies and service accounts. */
@NullMarked
package io.cyxcloud.tools.migration;

import org.jspecify.annotations.NullMarked;
