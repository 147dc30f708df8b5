package io.cyxcloud.admin.minio;

/** How MinIO's identities are stored, whether a migration or one of its clients creates them. */
public final class MinioNames {
    /** Keeps MinIO's {@code diagnostics} from hiding the built-in policy of that name. */
    public static final String POLICY_PREFIX = "minio";

    /** Names the user that holds the service accounts of a parent that cannot hold them. */
    public static final String HOLDER_SUFFIX = "+services";

    /** Marks the display names of imported users. */
    public static final String DISPLAY_SUFFIX = " (from MinIO)";

    public static final String ALL_OF_S3 =
            "{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:*\",\"Resource\":\"*\"}}";

    private MinioNames() {}
}
