/** Reports the records that consumers skip or cannot decode. */
@NullMarked
package io.cyxcloud.admin.quarantine;

import org.jspecify.annotations.NullMarked;
