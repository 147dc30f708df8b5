package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.bucket.BucketEvent;
import io.cyxcloud.events.bucket.BucketEvent.BucketConfigured;
import io.cyxcloud.events.bucket.BucketEvent.BucketCreated;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeleted;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionCancelled;
import io.cyxcloud.events.bucket.BucketEvent.BucketDeletionStarted;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesAnnounced;
import io.cyxcloud.events.bucket.BucketEvent.BucketRulesChanged;
import io.cyxcloud.events.bucket.BucketEvent.BucketUndeleted;
import io.cyxcloud.events.bucket.BucketEvent.JobChanged;
import io.cyxcloud.events.bucket.BucketVersioning;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.ForEntity;
import io.cyxcloud.events.identity.IdentityEvent.SecretRewrapped;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserDeleted;
import io.cyxcloud.events.identity.IdentityEvent.UserQuotaSet;

/** Projects buckets and users. Deleted buckets and users keep their rows. */
final class BucketRows {
    private BucketRows() {}

    static void write(BucketEvent event, RecordCoordinates at, RowChanges out) {
        switch (event) {
            case BucketCreated created ->
                    out.put(
                            Tables.BUCKETS,
                            Tables.BUCKET_ID.is(created.bucket().value()),
                            Tables.NAME.is(created.name()),
                            Tables.OWNER_ID.is(created.owner()),
                            Tables.LOCATION.is(created.location()),
                            Tables.VERSIONING.is(
                                    DiskRows.lower(
                                            created.objectLock()
                                                    ? BucketVersioning.ENABLED
                                                    : BucketVersioning.UNVERSIONED)),
                            Tables.OBJECT_LOCK.is(created.objectLock()),
                            Tables.CREATED_AT.is(created.atMs()));
            case BucketRulesChanged changed ->
                    out.update(
                            Tables.BUCKETS,
                            Tables.BUCKET_ID.is(changed.bucket().value()),
                            Tables.VERSIONING.is(DiskRows.lower(changed.rules().versioning())),
                            Tables.OBJECT_LOCK.is(changed.rules().objectLock()));
            case BucketDeleted deleted ->
                    out.update(
                            Tables.BUCKETS,
                            Tables.BUCKET_ID.is(deleted.bucket().value()),
                            Tables.DELETED_AT.is(deleted.atMs()));
            case BucketUndeleted undeleted ->
                    out.put(
                            Tables.BUCKETS,
                            Tables.BUCKET_ID.is(undeleted.bucket().value()),
                            Tables.NAME.is(undeleted.name()),
                            Tables.OWNER_ID.is(undeleted.owner()),
                            Tables.LOCATION.is(undeleted.location()),
                            Tables.VERSIONING.is(DiskRows.lower(undeleted.rules().versioning())),
                            Tables.OBJECT_LOCK.is(undeleted.rules().objectLock()),
                            Tables.CREATED_AT.is(undeleted.createdMs()));
            case BucketDeletionStarted _,
                    BucketDeletionCancelled _,
                    BucketConfigured _,
                    BucketRulesAnnounced _,
                    JobChanged _ -> {}
        }
    }

    static void write(IdentityEvent event, RecordCoordinates at, RowChanges out) {
        switch (event) {
            case UserCreated created ->
                    out.put(
                            Tables.USERS,
                            Tables.OWNER_ID.is(created.ownerId()),
                            Tables.NAME.is(created.name()),
                            Tables.CREATED_AT.is(created.atMs()));
            case UserDeleted deleted ->
                    out.update(
                            Tables.USERS,
                            Tables.OWNER_ID.is(deleted.ownerId()),
                            Tables.DELETED_AT.is(deleted.atMs()));
            case UserQuotaSet _,
                    AccessKeyCreated _,
                    AccessKeyStatusChanged _,
                    AccessKeyDeleted _,
                    SecretRewrapped _,
                    IdentityEvent.IdentitiesRestated _,
                    ForEntity _ -> {}
        }
    }
}
