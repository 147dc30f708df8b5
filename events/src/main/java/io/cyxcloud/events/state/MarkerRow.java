package io.cyxcloud.events.state;

import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.events.value.VersionId;

/**
 * The stored state of a delete marker.
 *
 * @param lastCommand id of the command that created the marker, used to recognize retries
 */
public record MarkerRow(
        VersionId id, long sequence, boolean nullVersion, long modifiedMs, CommandId lastCommand)
        implements VersionRow {}
