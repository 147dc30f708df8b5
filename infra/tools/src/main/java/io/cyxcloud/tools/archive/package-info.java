/** The destinations of an export: a directory or a bucket. */
@NullMarked
package io.cyxcloud.tools.archive;

import org.jspecify.annotations.NullMarked;
