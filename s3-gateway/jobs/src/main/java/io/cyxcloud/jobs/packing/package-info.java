/** The background packer: moves inline objects into packs, and compacts packs. */
@NullMarked
package io.cyxcloud.jobs.packing;

import org.jspecify.annotations.NullMarked;
