/** Avro encoding of commands, events and rows, in the wire format of Apicurio's serdes. */
@NullMarked
package io.cyxcloud.events.codec;

import org.jspecify.annotations.NullMarked;
