/** How machines join a cluster, find each other and agree on its keys and certificates. */
@NullMarked
package io.cyxcloud.machine.peer;

import org.jspecify.annotations.NullMarked;
