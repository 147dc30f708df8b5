package io.cyxcloud.placement.row;

/**
 * The latest watermark received from an object partition.
 *
 * @param watermarkMs the watermark, Unix ms
 */
public record WatermarkRow(int partitionCount, long watermarkMs) {}
