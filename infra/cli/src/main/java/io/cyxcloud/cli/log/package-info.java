/** Commands that read, export, replay and reconcile the event log. */
@NullMarked
package io.cyxcloud.cli.log;

import org.jspecify.annotations.NullMarked;
