/** Deciders and fold of users, access keys, groups, roles and policies. Pure. */
@NullMarked
package io.cyxcloud.placement.identity.core;

import org.jspecify.annotations.NullMarked;
