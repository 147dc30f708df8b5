package io.cyxcloud.admin.keys;

import io.cyxcloud.events.job.JobRow;
import io.cyxcloud.events.log.KafkaAccess;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.events.value.WrappedKey;
import io.cyxcloud.jobs.engine.JobSecrets;
import io.cyxcloud.jobs.engine.JobStore;
import io.cyxcloud.placement.api.Metadata;
import io.cyxcloud.placement.api.query.KeyUse;
import io.cyxcloud.placement.api.query.MetadataResponse.KeyUsesResponse;
import io.cyxcloud.s3.auth.core.AccessKeys.StoredKey;
import io.cyxcloud.s3.identity.IdentityFollower;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Finds everything in a running cluster that some key versions wrap. It scans all object rows and
 * identity events. Blocking; throws {@link io.cyxcloud.placement.api.MetadataUnavailableException}
 * rather than return a partial result. A row that a growth moves during the scan may count twice.
 */
public final class KeyInventory {

    private final KafkaAccess kafka;
    private final Metadata metadata;
    private final List<String> kekIds;

    public KeyInventory(KafkaAccess kafka, Metadata metadata, List<String> kekIds) {
        this.kafka = kafka;
        this.metadata = metadata;
        this.kekIds = List.copyOf(kekIds);
    }

    /** Returns the needs of each key version, by id and in the order given. */
    public Map<String, KeyNeeds> needs() {
        Map<String, KeyNeeds> needs = new LinkedHashMap<>();
        kekIds.forEach(id -> needs.put(id, KeyNeeds.NONE));
        scan(uses -> {
            for (KeyUse use : uses) {
                use.keys().stream()
                        .map(WrappedKey::kekId)
                        .distinct()
                        .forEach(id -> needs.merge(id, KeyNeeds.of(use), KeyNeeds::plus));
            }
        });
        secrets()
                .forEach(key ->
                        needs.merge(key.secret().key().kekId(), KeyNeeds.SECRET, KeyNeeds::plus));
        jobs().forEach(one -> needs.merge(JobSecrets.kekId(one), KeyNeeds.SECRET, KeyNeeds::plus));
        return needs;
    }

    private void scan(Consumer<List<KeyUse>> sink) {
        for (int partition = 0; metadata.hasObjectPartition(partition); partition++) {
            Bytes cursor = Bytes.EMPTY;
            do {
                KeyUsesResponse page = metadata.keyUses(partition, kekIds, cursor);
                sink.accept(page.uses());
                cursor = page.next();
            } while (cursor.size() > 0);
        }
    }

    /** Returns the access keys whose secrets need one of the versions. */
    List<StoredKey> secrets() {
        return IdentityFollower.readOnce(kafka).all().stream()
                .filter(key -> kekIds.contains(key.secret().key().kekId()))
                .toList();
    }

    /** Returns the jobs whose credentials need one of the versions. */
    List<JobRow> jobs() {
        return new JobStore(metadata)
                .list("")
                .filter(job -> kekIds.contains(JobSecrets.kekId(job)))
                .toList();
    }
}
