/** Stream encryption: the STREAM construction over AES-256-GCM. */
@NullMarked
package io.cyxcloud.ingest.crypto;

import org.jspecify.annotations.NullMarked;
