/** Reads a file that declares buckets and identities, and applies it through the APIs. */
@NullMarked
package io.cyxcloud.admin.setup;

import org.jspecify.annotations.NullMarked;
