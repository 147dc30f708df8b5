/** Commands that manage users, groups, access keys and policies. */
@NullMarked
package io.cyxcloud.cli.users;

import org.jspecify.annotations.NullMarked;
