package io.cyxcloud.s3.encryption.core;

/**
 * A bucket's encryption configuration.
 *
 * @param byDefault the encryption of new objects that request none
 * @param blocksCustomerKeys whether writes with SSE-C are denied
 */
public record BucketEncryption(RequestedEncryption byDefault, boolean blocksCustomerKeys) {
    /** The configuration of a bucket that has none. */
    public static final BucketEncryption NONE =
            new BucketEncryption(new RequestedEncryption.SseS3(), false);
}
