package io.cyxcloud.placement.row;

import io.cyxcloud.placement.api.row.ObjectRow;

/**
 * A deleted or overwritten version whose inline or packed bytes the history still needs. The
 * version's history rows take their body from here, so a relocation changes only this row.
 *
 * @param row the version with its current body
 * @param removedMs log time of the removal, Unix ms
 */
public record RemovedRow(ObjectRow row, long removedMs) {}
