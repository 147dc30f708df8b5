/** Audits the metadata against the nodes' disks. */
@NullMarked
package io.cyxcloud.tools.audit;

import org.jspecify.annotations.NullMarked;
