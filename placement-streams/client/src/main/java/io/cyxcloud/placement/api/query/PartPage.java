package io.cyxcloud.placement.api.query;

import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.placement.api.row.UploadRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A multipart upload and one page of its parts.
 *
 * @param upload the multipart upload
 * @param parts the parts, sorted by part number
 * @param truncated whether more parts follow
 * @param expiry when a lifecycle rule aborts the upload; null for never
 */
public record PartPage(
        UploadRow upload, List<UploadPart> parts, boolean truncated, @Nullable Expiry expiry) {
    public PartPage {
        parts = List.copyOf(parts);
    }
}
