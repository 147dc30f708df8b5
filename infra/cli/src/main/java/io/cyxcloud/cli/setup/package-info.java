/** Commands that create configuration, certificates, keys and topics. */
@NullMarked
package io.cyxcloud.cli.setup;

import org.jspecify.annotations.NullMarked;
