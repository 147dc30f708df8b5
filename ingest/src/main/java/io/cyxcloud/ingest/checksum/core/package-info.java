/** The CRC-64/NVME kernel. Pure. */
@NullMarked
package io.cyxcloud.ingest.checksum.core;

import org.jspecify.annotations.NullMarked;
