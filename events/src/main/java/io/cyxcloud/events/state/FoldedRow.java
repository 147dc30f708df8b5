package io.cyxcloud.events.state;

/**
 * The latest watermark received from an object partition.
 * @param upToMs the watermark, Unix ms
 */
public record FoldedRow(int partitionCount, long upToMs) {}
