package io.cyxcloud.jobs.migration;

import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.jobs.copy.CopiedVersion;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.Retries;
import io.cyxcloud.jobs.copy.VersionCopier;
import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.migration.core.KeyPlan;
import io.cyxcloud.jobs.migration.core.RunMode;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.request.ImportHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
    void run(String key, List<ListedKeyVersion> listed, List<ListedKeyVersion> atTarget)
            throws IOException {
        List<ListedKeyVersion> purged = purged(key, listed, atTarget);
        Set<ListedKeyVersion> withheld = Set.copyOf(purged);
        List<ListedKeyVersion> atSource =
                listed.stream().filter(version -> !withheld.contains(version)).toList();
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
        VersionCopier copier =
                new VersionCopier(
                        source, target, AttributePath.MIGRATE, Map.of(), ledger.copyContext());
        String after =
                atTarget.isEmpty()
                        ? "none"
                        : position(atTarget.getFirst().id(), atTarget.getFirst());
        for (ListedKeyVersion version : plan.missing()) {
            switch (mode) {
                case COPY -> {
                    after =
                            position(
                                    copier.copy(
                                            version,
                                            VersionCopier.importHeaders(
                                                    version, ImportHeaders.AFTER, after)),
                                    version);
                    ledger.count(version);
                }
                case DRY_RUN -> {
                    if (!version.marker()) {
                        var _ = copier.creationHeaders(copier.read(version));
                    }
                }
                case VERIFY_METADATA, VERIFY_CONTENT ->
                        ledger.problem(key, version.label() + " is missing");
            }
        }
        Set<ListedKeyVersion.Identity> doubtful = new HashSet<>();
        for (KeyPlan.Pair pair : plan.copied()) {
            if (!pair.source().marker() && !compare(copier, pair)) {
                doubtful.add(pair.source().identity());
            }
        }
        // A key that fails is repeated, so what changes nothing is counted only now.
        if (mode == RunMode.DRY_RUN) {
            plan.missing().forEach(version -> ledger.planned(key, "copy " + version.label()));
            plan.missing().forEach(ledger::count);
        } else if (mode != RunMode.COPY) {
            plan.copied().forEach(pair -> ledger.count(pair.source()));
        }
        purged.forEach(version ->
                ledger.problem(
                        key,
                        version.label()
                                + " is not copied, because the key was purged here since; delete it at the source, or write it again"));
        plan.blocked()
                .forEach(version ->
                        ledger.problem(
                                key,
                                version.label()
                                        + " is not copied, because this cluster has a newer one; delete the newer ones here to copy it"));
        // What is here may be newer than a version that is not copied.
        if (plan.blocked().isEmpty() && purged.isEmpty()) {
            for (ListedKeyVersion version : plan.extra()) {
                // Equal content of the same second lists alike, so this may be the right copy.
                if (doubtful.contains(version.identity())) {
                    ledger.problem(
                            key,
                            version.label()
                                    + " is here more often than at the source, with other attributes; delete the wrong one by its id");
                } else {
                    removeExtra(version);
                }
            }
        }
    }

    /** Returns the source's versions that the target lacks, and that a purge may have removed. */
    private List<ListedKeyVersion> purged(
            String key, List<ListedKeyVersion> atSource, List<ListedKeyVersion> atTarget) {
        Set<ListedKeyVersion.Identity> copied =
                atTarget.stream().map(ListedKeyVersion::identity).collect(Collectors.toSet());
        List<ListedKeyVersion> lacking =
                atSource.stream().filter(version -> !copied.contains(version.identity())).toList();
        LocalBucket local = ledger.local().orElse(null);
        if (local == null || lacking.isEmpty()) {
            return List.of();
        }
        long purgedMs = local.purgedMs(key);
        return lacking.stream().filter(version -> version.modifiedMs() <= purgedMs).toList();
    }

    /**
     * Copies one key, even if the source's listings hide it. Throws unless both sides then have the
     * same current state, or a purge withholds the source's.
     */
    void pull(String key) throws IOException {
        var _ =
                Retries.ofImport(_ -> {
                    if (ledger.skips(key)) {
                        return false;
                    }
                    SourceKeys keys = new SourceKeys(source);
                    List<ListedKeyVersion> listed = keys.versionsOf(key);
                    Headers hidden = listed.isEmpty() ? keys.head(key) : null;
                    List<ListedKeyVersion> atSource =
                            hidden == null
                                    ? listed
                                    : List.of(RemoteBucket.described(key, null, hidden));
                    List<ListedKeyVersion> atTarget = target.versionsOf(key);
                    run(key, atSource, atTarget);
                    List<ListedKeyVersion> newestFirst =
                            ListingPage.oldestFirst(atSource).reversed();
                    // Older versions may differ, because the lifecycle rules of both sides expire
                    // them.
                    if (!ledger.progress().findings().isEmpty()
                            && !currentEtag(newestFirst).equals(currentEtag(target.versionsOf(key)))
                            && purged(key, newestFirst.stream().limit(1).toList(), atTarget)
                                    .isEmpty()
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

    /** Returns whether the copy has all attributes that cannot be updated. */
    private boolean compare(VersionCopier copier, KeyPlan.Pair pair) throws IOException {
        String key = pair.source().key();
        String label = pair.source().label();
        CopiedVersion both = copier.pair(pair.source(), pair.target());
        Set<Attribute> differences = both.differences();
        for (Attribute attribute :
                differences.stream()
                        .sorted(Comparator.comparingInt(CopiedVersion.MUTABLE::indexOf))
                        .toList()) {
            String subject = "the " + attribute.label() + " of " + label;
            String difference = "there is a difference in " + subject;
            if (attribute == Attribute.CHECKSUMS) {
                copier.requireKept(key, Set.of(attribute));
            } else if (!CopiedVersion.MUTABLE.contains(attribute)) {
                ledger.problem(key, difference + RECOPY);
            } else if (attribute == Attribute.LEGAL_HOLD && both.copy().attributes().legalHold()) {
                ledger.problem(
                        key,
                        label + " has a legal hold only here, which a migration never releases");
            } else if (attribute == Attribute.ANNOTATIONS
                    && !deletes
                    && !both.extraAnnotations().isEmpty()) {
                ledger.problem(key, label + " has annotations only here; --delete removes them");
            } else {
                resolve(
                        key,
                        difference,
                        "update " + subject,
                        () -> {
                            if (both.update(Set.of(attribute)).contains(attribute)) {
                                ledger.problem(key, difference);
                            }
                        });
            }
        }
        if (mode == RunMode.VERIFY_CONTENT && !hasSameContent(pair)) {
            ledger.problem(key, "the content of " + label + " differs" + RECOPY);
        }
        return CopiedVersion.MUTABLE.containsAll(differences);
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

    /** Returns the value of {@link ImportHeaders#AFTER} for a version with an id at the target. */
    private static String position(@Nullable String id, ListedKeyVersion version) {
        return (Objects.toString(id, "null") + " " + version.etag()).strip();
    }
}
