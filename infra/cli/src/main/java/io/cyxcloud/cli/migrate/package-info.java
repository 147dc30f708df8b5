/** The commands that move buckets and identities in from another store. */
@NullMarked
package io.cyxcloud.cli.migrate;

import org.jspecify.annotations.NullMarked;
