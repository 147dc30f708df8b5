package io.cyxcloud.server.machine;

import io.cyxcloud.events.bucket.BucketCommand;
import io.cyxcloud.events.bucket.BucketSetting;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.CommandId;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.MetadataUnavailableException;
import io.cyxcloud.placement.api.query.BucketReply;
import io.cyxcloud.placement.api.query.Rejection;
import io.cyxcloud.runtime.config.CyxConfig;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.acl.core.Ownership;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the buckets of {@code --bucket}, owned by root. Existing ones are left as they are. */
final class StartupBuckets {
    private static final Logger LOG = LoggerFactory.getLogger(StartupBuckets.class);

    private StartupBuckets() {}

    /** Throws {@link OperatorException} if a name is not a valid bucket name. */
    static void requireValid(List<String> names) {
        for (String name : names) {
            if (!ObjectNames.isBucketName(name)) {
                throw new OperatorException(
                        "--bucket %s: expected 3 to 63 lower-case letters, digits, dots and hyphens"
                                .formatted(name));
            }
        }
    }

    /** Creates the missing buckets, or returns why it must be called again. */
    static Optional<String> create(CyxConfig config, Metadata metadata) {
        for (String name : config.machine().buckets()) {
            try {
                if (metadata.bucket(name).isEmpty()) {
                    create(name, metadata, Ownership.of(config.gateway().ownership()));
                }
            } catch (MetadataUnavailableException e) {
                return Optional.of("bucket " + name + " cannot be created without metadata");
            }
        }
        return Optional.empty();
    }

    private static void create(String name, Metadata metadata, @Nullable Ownership ownership) {
        BucketId id = new BucketId(UUID.randomUUID());
        BucketReply reply =
                metadata.execute(
                        new BucketCommand.CreateBucket(
                                new CommandId(UUID.randomUUID()),
                                name,
                                id,
                                RootCredentials.OWNER_ID,
                                "",
                                System.currentTimeMillis()));
        if (reply instanceof BucketReply.BucketRejected rejected) {
            if (rejected.reason() != Rejection.BUCKET_EXISTS) {
                throw new OperatorException(
                        "bucket %s cannot be created: %s".formatted(name, rejected.detail()));
            }
            return;
        }
        if (ownership != null) {
            var _ =
                    metadata.execute(
                            new BucketCommand.ConfigureBucket(
                                    new CommandId(UUID.randomUUID()),
                                    name,
                                    BucketSetting.OWNERSHIP_CONTROLS,
                                    Bytes.copyOf(
                                            ownership.document().getBytes(StandardCharsets.UTF_8)),
                                    System.currentTimeMillis(),
                                    id));
        }
        LOG.info("created bucket {}", name);
    }
}
