/** Detects that the brokers lost records which they had acknowledged. */
@NullMarked
package io.cyxcloud.placement.integrity;

import org.jspecify.annotations.NullMarked;
