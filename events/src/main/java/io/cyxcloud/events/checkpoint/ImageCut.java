package io.cyxcloud.events.checkpoint;

/** Names the image of a store's partition that holds its changelog before an offset. */
public record ImageCut(String store, int partition, long offset) {}
