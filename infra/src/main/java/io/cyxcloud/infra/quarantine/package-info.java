/** Reports the records that the log's consumers skip or cannot decode. */
@NullMarked
package io.cyxcloud.infra.quarantine;

import org.jspecify.annotations.NullMarked;
