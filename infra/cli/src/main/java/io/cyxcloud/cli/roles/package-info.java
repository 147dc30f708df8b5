/** Commands that run a role or a server. */
@NullMarked
package io.cyxcloud.cli.roles;

import org.jspecify.annotations.NullMarked;
