/** Packs: chunks that hold many small objects, each encrypted under its own data key. */
@NullMarked
package io.cyxcloud.ingest.pack;

import org.jspecify.annotations.NullMarked;
