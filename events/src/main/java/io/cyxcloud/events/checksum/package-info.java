/** Combines the checksums of parts into the checksum of an object. Pure. */
@NullMarked
package io.cyxcloud.events.checksum;

import org.jspecify.annotations.NullMarked;
