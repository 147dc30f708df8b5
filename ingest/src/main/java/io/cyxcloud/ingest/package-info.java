/** Assembles the data path. Calls block and are meant for virtual threads. */
@NullMarked
package io.cyxcloud.ingest;

import org.jspecify.annotations.NullMarked;
