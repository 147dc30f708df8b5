/** Events that record a lost log tail and its reconciliation, and their fold. */
@NullMarked
package io.cyxcloud.events.integrity;

import org.jspecify.annotations.NullMarked;
