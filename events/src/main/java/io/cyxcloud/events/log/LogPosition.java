package io.cyxcloud.events.log;

/** The partition and offset of a record. */
public record LogPosition(int partition, long offset) {}
