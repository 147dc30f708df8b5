/** Usage and settlement commands. */
@NullMarked
package io.cyxcloud.cli.billing;

import org.jspecify.annotations.NullMarked;
