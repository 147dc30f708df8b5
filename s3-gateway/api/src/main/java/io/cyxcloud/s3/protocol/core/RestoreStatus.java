package io.cyxcloud.s3.protocol.core;

import java.time.Instant;
import java.util.Map;

/**
 * Reports objects in S3's archive classes as restored. They are always readable here, but clients
 * skip them or wait unless they see a completed restore.
 */
public final class RestoreStatus {
    /** Far ahead, but within the range of 64-bit nanosecond timestamps, which some clients use. */
    private static final long EXPIRY_MS = Instant.parse("2200-01-01T00:00:00Z").toEpochMilli();

    private static final Map<String, String> RESTORED =
            Map.of(
                    "x-amz-restore",
                    "ongoing-request=\"false\", expiry-date=\""
                            + HttpDate.format(EXPIRY_MS)
                            + "\"");

    private RestoreStatus() {}

    /** Returns whether S3 requires a restore before objects of this class can be read. */
    public static boolean isArchive(String storageClass) {
        return storageClass.equals("GLACIER") || storageClass.equals("DEEP_ARCHIVE");
    }

    /** Returns the headers for GetObject and HeadObject; empty unless the class is an archive. */
    public static Map<String, String> headers(String storageClass) {
        return isArchive(storageClass) ? RESTORED : Map.of();
    }

    /** Writes the status of a listed object, if it has one and the request asks for it. */
    public static void write(XmlWriter xml, Headers request, String storageClass) {
        if (isArchive(storageClass) && request.has("x-amz-optional-object-attributes")) {
            xml.open("RestoreStatus")
                    .text("IsRestoreInProgress", false)
                    .text("RestoreExpiryDate", IsoTime.format(EXPIRY_MS))
                    .close();
        }
    }
}
