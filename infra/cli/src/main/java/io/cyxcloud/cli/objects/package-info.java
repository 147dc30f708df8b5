/** Commands for buckets, objects and their history. */
@NullMarked
package io.cyxcloud.cli.objects;

import org.jspecify.annotations.NullMarked;
