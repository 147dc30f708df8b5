package io.cyxcloud.placement.identity;

import static io.cyxcloud.events.identity.IdentityEvent.IdentitiesRestated.subjectOfKey;
import static java.util.Objects.requireNonNull;

import io.cyxcloud.events.codec.AvroCodec;
import io.cyxcloud.events.identity.Entity;
import io.cyxcloud.events.identity.EntityKind;
import io.cyxcloud.events.identity.IdentityEvent;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyCreated;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyDeleted;
import io.cyxcloud.events.identity.IdentityEvent.AccessKeyStatusChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityChanged;
import io.cyxcloud.events.identity.IdentityEvent.EntityDeleted;
import io.cyxcloud.events.identity.IdentityEvent.IdentitiesRestated;
import io.cyxcloud.events.identity.IdentityEvent.SecretRewrapped;
import io.cyxcloud.events.identity.IdentityEvent.UserCreated;
import io.cyxcloud.events.identity.IdentityEvent.UserDeleted;
import io.cyxcloud.events.identity.IdentityEvent.UserQuotaSet;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.store.Rows;
import io.cyxcloud.placement.store.StoreKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one event for each <i>subject</i> that exists: a user, quota, access key or entity. Once
 * the changes have the size of these events, each further change also emits one page of them.
 * Snapshots thus about double the topic's growth, and no command does unbounded work. Confined to
 * the task's thread.
 */
final class IdentitySnapshots {
    /** A page ends with the event that reaches this size. Fewer changes start no snapshot. */
    private static final int PAGE_BYTES = 128 << 10;

    static final AvroCodec<IdentityEvent> EVENT = AvroCodec.strict(IdentityEvent.class);
    private static final String LIVE_BYTES = "live";
    private static final String CHANGED_BYTES = "changed";
    private static final String POLICY_CHARS = "policies";
    private static final String NEXT_SUBJECT = "next";

    private final Rows rows;

    IdentitySnapshots(Rows rows) {
        this.rows = rows;
    }

    /** Returns the total length of the access keys' policies. */
    long keyPolicyChars() {
        return total(POLICY_CHARS);
    }

    /** Returns the event that would create an access key as it is now, or null. */
    @Nullable AccessKeyCreated key(String accessKey) {
        return (AccessKeyCreated) find(subjectOfKey(accessKey));
    }

    /** Returns the page that must precede the next change, if any. */
    Optional<IdentitiesRestated> duePage() {
        byte[] cursor = rows.findBytes(IdentityKeys.snapshot(NEXT_SUBJECT));
        String from = cursor == null ? "" : new String(cursor, StandardCharsets.UTF_8);
        if (from.isEmpty() && total(CHANGED_BYTES) < Math.max(PAGE_BYTES, total(LIVE_BYTES))) {
            return Optional.empty();
        }
        List<Bytes> events = new ArrayList<>();
        int[] sizeBytes = {0};
        String[] next = {""};
        rows.scan(
                IdentityKeys.subject(from),
                StoreKeys.after(IdentityKeys.subject("")),
                (key, event) -> {
                    if (sizeBytes[0] >= PAGE_BYTES) {
                        next[0] = new String(key.get(), StandardCharsets.UTF_8).substring(1);
                        return false;
                    }
                    sizeBytes[0] += event.length;
                    return events.add(Bytes.copyOf(event));
                });
        return Optional.of(new IdentitiesRestated(from, next[0], events));
    }

    void store(IdentityEvent event) {
        switch (event) {
            case IdentitiesRestated page -> {
                rows.putBytes(
                        IdentityKeys.snapshot(NEXT_SUBJECT),
                        page.next().getBytes(StandardCharsets.UTF_8));
                rows.drop(IdentityKeys.snapshot(CHANGED_BYTES));
                return;
            }
            case UserCreated user -> put("user/" + user.name(), user);
            case UserQuotaSet quota -> put("quota/" + quota.name(), quota);
            case UserDeleted user -> {
                put("user/" + user.name(), null);
                put("quota/" + user.name(), null);
                put(subject(Entity.user(user.name())), null);
            }
            case IdentityEvent.ForKey change -> storeKey(subjectOfKey(change.accessKey()), change);
            case EntityChanged(var id, var row, long atMs) ->
                    put(
                            subject(row.entity()),
                            new EntityChanged(id, row, latestMs(row.entity(), atMs)));
            case EntityDeleted(var id, var entity, long atMs) -> {
                long deletedMs = latestMs(entity, atMs);
                put(subject(entity), null);
                // Reads of the past depend on when a user's policies, or any policy, last changed.
                if (entity.kind() == EntityKind.USER || entity.kind() == EntityKind.POLICY) {
                    Entity mark = entity.kind() == EntityKind.USER ? entity : Entity.policy("");
                    put(subject(mark), new EntityDeleted(id, mark, latestMs(mark, deletedMs)));
                }
            }
        }
        add(CHANGED_BYTES, EVENT.encode(event).length);
    }

    private void storeKey(String subject, IdentityEvent.ForKey change) {
        var key =
                (AccessKeyCreated)
                        (change instanceof AccessKeyCreated
                                ? change
                                : requireNonNull(find(subject)));
        switch (change) {
            case AccessKeyCreated _ -> {
                put(subject, key);
                add(POLICY_CHARS, key.limits().sizeChars());
            }
            case AccessKeyStatusChanged set -> put(subject, key.with(key.secret(), set.status()));
            case SecretRewrapped set ->
                    put(subject, key.with(key.secret().rewrapped(set.key()), key.status()));
            case AccessKeyDeleted _ -> {
                put(subject, null);
                add(POLICY_CHARS, -key.limits().sizeChars());
            }
        }
    }

    /** The senders' clocks differ, and the time of the last change must not move back. */
    private long latestMs(Entity entity, long atMs) {
        return find(subject(entity)) instanceof IdentityEvent.ForEntity last
                ? Math.max(last.atMs(), atMs)
                : atMs;
    }

    private static String subject(Entity entity) {
        return entity.kind() + "/" + entity.name();
    }

    private @Nullable IdentityEvent find(String subject) {
        return rows.find(EVENT, IdentityKeys.subject(subject));
    }

    private void put(String subject, @Nullable IdentityEvent event) {
        var key = IdentityKeys.subject(subject);
        byte[] before = rows.findBytes(key);
        byte[] after = event == null ? new byte[0] : EVENT.encode(event);
        if (event == null) {
            rows.drop(key);
        } else {
            rows.putBytes(key, after);
        }
        add(LIVE_BYTES, after.length - (before == null ? 0 : before.length));
    }

    private long total(String name) {
        byte[] row = rows.findBytes(IdentityKeys.snapshot(name));
        return row == null ? 0 : ByteBuffer.wrap(row).getLong();
    }

    private void add(String name, int amount) {
        rows.putBytes(
                IdentityKeys.snapshot(name),
                ByteBuffer.allocate(Long.BYTES).putLong(total(name) + amount).array());
    }
}
