package io.cyxcloud.events.log;

import io.cyxcloud.events.value.Bytes;
import org.jspecify.annotations.Nullable;

/** A Kafka record header. */
public record LoggedHeader(String name, @Nullable Bytes value) {}
