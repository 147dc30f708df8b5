/** Deciders and fold of objects, versions and multipart uploads. Pure. */
@NullMarked
package io.cyxcloud.placement.object.core;

import org.jspecify.annotations.NullMarked;
