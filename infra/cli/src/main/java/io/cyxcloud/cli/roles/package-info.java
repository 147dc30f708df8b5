/** Commands that run a role or a development cluster. */
@NullMarked
package io.cyxcloud.cli.roles;

import org.jspecify.annotations.NullMarked;
