/** Commands that run and administer storage nodes. */
@NullMarked
package io.cyxcloud.cli.nodes;

import org.jspecify.annotations.NullMarked;
