package io.cyxcloud.placement.row;

/** The last command of an object partition whose stream events have been folded. */
public record SourcePosition(int partition, long offset) {}
