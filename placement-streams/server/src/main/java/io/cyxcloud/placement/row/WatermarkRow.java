package io.cyxcloud.placement.row;

import io.cyxcloud.events.value.FoldSettings;
import org.jspecify.annotations.Nullable;

/**
 * The latest watermark received from an object partition.
 *
 * @param watermarkMs the watermark, Unix ms
 * @param settings the partition's settings at the watermark; null before the first proposal
 */
public record WatermarkRow(int partitionCount, long watermarkMs, @Nullable FoldSettings settings) {}
