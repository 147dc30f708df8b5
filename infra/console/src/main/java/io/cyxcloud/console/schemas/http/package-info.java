/** The read-only schema registry API, which is compatible with Confluent's clients. */
@NullMarked
package io.cyxcloud.console.schemas.http;

import org.jspecify.annotations.NullMarked;
