/** Configuration, health reports and listener types of the storage engine. */
@NullMarked
package io.cyxcloud.shardstore.engine.api;

import org.jspecify.annotations.NullMarked;
