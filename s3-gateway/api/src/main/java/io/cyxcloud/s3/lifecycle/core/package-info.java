/** Parses and renders lifecycle configuration. Pure. */
@NullMarked
package io.cyxcloud.s3.lifecycle.core;

import org.jspecify.annotations.NullMarked;
