package io.cyxcloud.events.log;

import io.cyxcloud.events.value.Bytes;

/** An undecoded row of a state store. Checkpoints consist of these. */
public record StateRow(Bytes key, Bytes value) {}
