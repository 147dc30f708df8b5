/** The Avro schemas of this release, as commands and the registry API show them. */
@NullMarked
package io.cyxcloud.console.schemas;

import org.jspecify.annotations.NullMarked;
