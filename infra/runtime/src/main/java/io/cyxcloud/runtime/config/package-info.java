/** Binds a YAML file, environment variables and flags to validated configuration records. */
@NullMarked
package io.cyxcloud.runtime.config;

import org.jspecify.annotations.NullMarked;
