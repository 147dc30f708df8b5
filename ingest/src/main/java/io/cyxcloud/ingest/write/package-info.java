/**
 * The write path: encrypts and encodes a body, and pushes its shards until a write quorum has them.
 */
@NullMarked
package io.cyxcloud.ingest.write;

import org.jspecify.annotations.NullMarked;
