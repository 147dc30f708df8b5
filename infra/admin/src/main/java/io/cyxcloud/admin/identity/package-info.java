/** The admin endpoints for users, access keys, groups and policies. */
@NullMarked
package io.cyxcloud.admin.identity;

import org.jspecify.annotations.NullMarked;
