/** Audits the metadata against the disks. */
@NullMarked
package io.cyxcloud.tools.audit;

import org.jspecify.annotations.NullMarked;
