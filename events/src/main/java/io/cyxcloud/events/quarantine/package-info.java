/** Events about records that the log's consumers cannot apply. */
@NullMarked
package io.cyxcloud.events.quarantine;

import org.jspecify.annotations.NullMarked;
