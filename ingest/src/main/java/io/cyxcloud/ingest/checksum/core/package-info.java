/** CRC64NVME and multi-buffer MD5 kernels. Pure. */
@NullMarked
package io.cyxcloud.ingest.checksum.core;

import org.jspecify.annotations.NullMarked;
