package io.cyxcloud.events.log;

import io.cyxcloud.events.value.Bytes;
import org.jspecify.annotations.Nullable;

/** An undecoded row of a state store, or its deletion. Checkpoints consist of these. */
public record StateRow(Bytes key, @Nullable Bytes value) {}
