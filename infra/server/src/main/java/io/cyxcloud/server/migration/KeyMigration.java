package io.cyxcloud.server.migration;

import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.server.migration.core.KeyPlan;
import io.cyxcloud.server.migration.core.ListedKeyVersion;
import io.cyxcloud.server.migration.core.ListingPage;
import io.cyxcloud.server.migration.core.RunMode;
import io.cyxcloud.server.s3client.http.RejectedRequestException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Compares or copies the versions of one key. Blocking and thread-safe.
 *
 * @param deletes whether versions that the source lacks are deleted
 */
record KeyMigration(
        RemoteBucket source, RemoteBucket target, RunMode mode, boolean deletes, RunLedger ledger) {
    private static final String RECOPY =
            "; delete it and any later versions here, and migrate again";

    private interface Change {
        void apply() throws IOException;
    }

    /**
     * Takes both sides as they are listed. After a failure, the key's later versions are not
     * copied.
     */
    void run(String key, List<ListedKeyVersion> atSource, List<ListedKeyVersion> atTarget)
            throws IOException {
        KeyPlan plan =
                KeyPlan.of(
                        ListingPage.oldestFirst(atSource),
                        atTarget.reversed(),
                        !source.versioned());
        if (deletes
                && !plan.blocked().isEmpty()
                && atTarget.getFirst().marker()
                && plan.extra().contains(atTarget.getFirst())) {
            // A copied lifecycle rule has expired a key that was written again at the source.
            removeExtra(atTarget.getFirst());
            atTarget = atTarget.subList(1, atTarget.size());
            plan =
                    KeyPlan.of(
                            ListingPage.oldestFirst(atSource),
                            atTarget.reversed(),
                            !source.versioned());
        }
        VersionCopier copier = new VersionCopier(source, target, ledger, Map.of());
        String after =
                atTarget.isEmpty()
                        ? "none"
                        : VersionCopier.position(atTarget.getFirst().id(), atTarget.getFirst());
        for (ListedKeyVersion version : plan.missing()) {
            switch (mode) {
                case COPY -> {
                    after = copier.copy(version, after);
                    ledger.count(version);
                }
                case DRY_RUN -> {
                    if (!version.marker()) {
                        var _ = copier.creationHeaders(version, head(source, version), true);
                    }
                    ledger.planned(key, "copy " + version.label());
                    ledger.count(version);
                }
                case VERIFY_METADATA, VERIFY_CONTENT ->
                        ledger.problem(key, version.label() + " is missing");
            }
        }
        for (KeyPlan.Pair pair : plan.copied()) {
            if (!pair.source().marker()) {
                compare(pair);
            }
            if (mode == RunMode.VERIFY_METADATA || mode == RunMode.VERIFY_CONTENT) {
                ledger.count(pair.source());
            }
        }
        plan.blocked()
                .forEach(version ->
                        ledger.problem(
                                key,
                                version.label()
                                        + " is not copied, because this cluster has a newer one; delete the newer ones here to copy it"));
        if (plan.blocked().isEmpty()) {
            for (ListedKeyVersion version : plan.extra()) {
                removeExtra(version);
            }
        }
    }

    /**
     * Copies one key, even if the source's listings hide it. Throws unless both sides then have the
     * same current state.
     */
    void pull(String key) throws IOException {
        var _ =
                Retries.ofImport(_ -> {
                    if (ledger.skips(key)) {
                        return false;
                    }
                    List<ListedKeyVersion> listed = source.versionsOf(key);
                    Headers hidden = listed.isEmpty() ? source.head(key) : null;
                    List<ListedKeyVersion> atSource =
                            hidden == null ? listed : List.of(RemoteBucket.described(key, hidden));
                    run(key, atSource, target.versionsOf(key));
                    // Older versions may differ, because the lifecycle rules of both sides expire
                    // them.
                    if (!ledger.progress().findings().isEmpty()
                            && !currentEtag(ListingPage.oldestFirst(atSource).reversed())
                                    .equals(currentEtag(target.versionsOf(key)))
                            && !ledger.skips(key)) {
                        throw new ProtocolException(
                                key + ": " + ledger.progress().findings().getLast().text());
                    }
                    return true;
                });
    }

    private static String currentEtag(List<ListedKeyVersion> newestFirst) {
        return newestFirst.isEmpty() ? "" : newestFirst.getFirst().etag();
    }

    private void removeExtra(ListedKeyVersion version) throws IOException {
        String difference = version.label() + " is not at the source";
        if (!deletes) {
            ledger.problem(version.key(), difference + "; --delete removes it");
            return;
        }
        Map<String, String> condition =
                version.marker() ? Map.of() : Map.of("if-match", version.etag());
        resolve(
                version.key(),
                difference,
                "delete " + version.label(),
                () ->
                        target.client()
                                .call(target.request("DELETE", version).withHeaders(condition)));
    }

    private void compare(KeyPlan.Pair pair) throws IOException {
        String key = pair.source().key();
        String label = pair.source().label();
        VersionProperties wanted =
                VersionProperties.read(source, pair.source(), head(source, pair.source()), true);
        Headers head = head(target, pair.target());
        VersionProperties found =
                VersionProperties.read(
                        target, pair.target(), head, head.has("x-amz-tagging-count"));
        for (Map.Entry<String, String> change : wanted.changesFrom(found).entrySet()) {
            String subject = "the " + change.getKey() + " of " + label;
            if (change.getKey().equals("legal-hold") && found.legalHold()) {
                ledger.problem(
                        key,
                        label + " has a legal hold only here, which a migration never releases");
            } else {
                resolve(
                        key,
                        subject + " differs",
                        "update " + subject,
                        () ->
                                target.client()
                                        .call(
                                                target.request("PUT", pair.target())
                                                        .with(change.getKey(), ""),
                                                change.getValue()
                                                        .getBytes(StandardCharsets.UTF_8)));
            }
        }
        if (!wanted.metadata().equals(found.metadata())) {
            ledger.problem(key, "the metadata of " + label + " differs" + RECOPY);
        }
        if (mode == RunMode.VERIFY_CONTENT && !hasSameContent(pair)) {
            ledger.problem(key, "the content of " + label + " differs" + RECOPY);
        }
    }

    private void resolve(String key, String difference, String action, Change change)
            throws IOException {
        switch (mode) {
            case COPY -> change.apply();
            case DRY_RUN -> ledger.planned(key, action);
            case VERIFY_METADATA, VERIFY_CONTENT -> ledger.problem(key, difference);
        }
    }

    private boolean hasSameContent(KeyPlan.Pair pair) throws IOException {
        int bufferBytes = Math.clamp(pair.source().sizeBytes(), 1, 64 << 10);
        byte[] expected = new byte[bufferBytes];
        byte[] actual = new byte[bufferBytes];
        try (InputStream original = source.client().open(source.request("GET", pair.source()));
                InputStream copy = target.client().open(target.request("GET", pair.target()))) {
            for (int count = bufferBytes; count == bufferBytes; ) {
                count = original.readNBytes(expected, 0, bufferBytes);
                ledger.transfer(count);
                if (!Arrays.equals(
                        expected, 0, count, actual, 0, copy.readNBytes(actual, 0, bufferBytes))) {
                    return false;
                }
            }
            return true;
        }
    }

    private static Headers head(RemoteBucket bucket, ListedKeyVersion version) throws IOException {
        try {
            return bucket.client().call(bucket.request("HEAD", version));
        } catch (RejectedRequestException e) {
            throw e.status() == 400
                    ? new ProtocolException(
                            version.label() + " cannot be read; it may need a customer key (SSE-C)")
                    : e;
        }
    }
}
