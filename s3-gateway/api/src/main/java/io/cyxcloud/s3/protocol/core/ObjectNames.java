package io.cyxcloud.s3.protocol.core;

import io.cyxcloud.events.value.VersionName;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Validates bucket names, object keys and version ids. */
public final class ObjectNames {
    /** Maximum key length in UTF-8 bytes. */
    public static final int KEY_BYTES_MAX = 1024;

    private static final Pattern BUCKET = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern RESERVED =
            Pattern.compile(
                    "(xn--|sthree-|amzn-s3-demo-).*|.*(-s3alias|--ol-s3|\\.mrap|--x-s3|--table-s3)");

    private ObjectNames() {}

    /** Returns whether the name follows S3's naming rules for general purpose buckets. */
    public static boolean isBucketName(String name) {
        return BUCKET.matcher(name).matches()
                && !name.contains("..")
                && !name.contains(SnapshotAlias.SEPARATOR)
                && !IPV4.matcher(name).matches()
                && !RESERVED.matcher(name).matches();
    }

    /**
     * Validates a bucket name.
     *
     * @throws S3Exception InvalidBucketName
     */
    public static void checkBucket(String name) {
        if (!isBucketName(name)) {
            throw S3Error.INVALID_BUCKET_NAME.failure().with("BucketName", name);
        }
    }

    /**
     * Validates an object key.
     *
     * @throws S3Exception KeyTooLongError
     */
    public static void checkKey(String key) {
        int size = key.getBytes(StandardCharsets.UTF_8).length;
        if (size > KEY_BYTES_MAX) {
            throw S3Error.KEY_TOO_LONG
                    .failure()
                    .with("Size", Integer.toString(size))
                    .with("MaxSizeAllowed", Integer.toString(KEY_BYTES_MAX));
        }
    }

    /**
     * Parses a version id.
     *
     * @throws S3Exception InvalidArgument
     */
    public static VersionName version(String version) {
        try {
            return VersionName.parse(version);
        } catch (IllegalArgumentException e) {
            throw S3Error.INVALID_ARGUMENT
                    .failure("Invalid version id specified")
                    .with("ArgumentName", "versionId")
                    .with("ArgumentValue", version);
        }
    }
}
