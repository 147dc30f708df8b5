/** Commands, events and rows for users, access keys, groups, roles and policies. */
@NullMarked
package io.cyxcloud.events.identity;

import org.jspecify.annotations.NullMarked;
