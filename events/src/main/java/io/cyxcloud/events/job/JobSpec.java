package io.cyxcloud.events.job;

import io.cyxcloud.events.value.BucketId;

/**
 * What a job was started with.
 *
 * @param id see {@link JobKind#id}; a slash and a suffix may follow
 * @param bucket the job is removed with this bucket; the system bucket for a job of the cluster
 * @param principal the ARN and the id of the caller that started it
 * @param caller the name of that caller
 * @param startedMs Unix ms
 * @param parameters JSON whose form depends on the kind
 * @param keepsSecret whether the secret is still needed after the job has ended
 */
public record JobSpec(
        String id,
        JobKind kind,
        String bucketName,
        BucketId bucket,
        String description,
        String principal,
        String caller,
        long startedMs,
        String parameters,
        boolean keepsSecret) {
    /** Returns whether another job has created this one for a part of its work. */
    public boolean isShare() {
        return kind.isContinuous() && !id.equals(kind.id(bucketName));
    }
}
