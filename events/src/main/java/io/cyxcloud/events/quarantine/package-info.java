/** Events about records that consumers cannot apply. */
@NullMarked
package io.cyxcloud.events.quarantine;

import org.jspecify.annotations.NullMarked;
