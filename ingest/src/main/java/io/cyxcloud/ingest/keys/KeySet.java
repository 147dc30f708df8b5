package io.cyxcloud.ingest.keys;

import io.cyxcloud.ingest.crypto.DataKey;
import io.cyxcloud.ingest.error.IngestException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The contents of a key file: named keys and their versions. The newest active version wraps new
 * data keys, and every version can unwrap until it is destroyed. Immutable.
 */
public final class KeySet {
    /** The name of the master key, which is used when no other key is specified. */
    public static final String MASTER = "master";

    /** At this limit the file is 2 MB and takes about 20 ms to read. */
    public static final int VERSIONS_MAX = 10_000;

    public static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_./:+=@-]{0,255}");

    /**
     * One version of a key.
     *
     * @param fromMs when the version becomes active for wrapping, in Unix ms
     * @param id the result of {@link KeyLine#idOf}, stored with every data key that this version
     *     wraps
     */
    record Version(String name, long fromMs, String id, DataKey key) {}

    /**
     * The non-secret properties of a key.
     *
     * @param fromMs when the newest version becomes active for wrapping, in Unix ms; 0 if unknown
     */
    public record Summary(String name, int versionCount, long fromMs, boolean enabled) {}

    /**
     * A version that wraps no new data keys, because a later version of its key is active.
     *
     * @param fromMs when it became active, Unix ms; 0 if unknown
     * @param untilMs when a later version became active, Unix ms
     */
    public record RetiredVersion(String name, String id, long fromMs, long untilMs) {}

    private final List<Version> versions; // oldest first for each name
    private final Set<String> disabled;
    private final Set<String> destroyed; // version ids
    private final Map<String, List<Version>> byName = new LinkedHashMap<>();
    private final Map<String, Version> byId = new HashMap<>();

    KeySet(List<Version> versions, Set<String> disabled, Set<String> destroyed) {
        this.destroyed = Collections.unmodifiableSet(new TreeSet<>(destroyed));
        this.versions = List.copyOf(versions);
        this.disabled = Collections.unmodifiableSet(new TreeSet<>(disabled));
        for (Version version : versions) {
            byName.computeIfAbsent(version.name(), _ -> new ArrayList<>()).add(version);
            byId.put(version.id(), version);
        }
        if (!byName.containsKey(MASTER)) {
            throw new IllegalArgumentException("no key is named " + MASTER);
        }
    }

    /** Returns a set that contains only the given master key. */
    static KeySet of(DataKey master) {
        return new KeySet(List.of(version(MASTER, 0, master)), Set.of(), Set.of());
    }

    static Version version(String name, long fromMs, DataKey key) {
        return new Version(name, fromMs, KeyLine.idOf(key), key);
    }

    /** Returns a copy with a newly generated key. */
    public KeySet create(String name, long nowMs) {
        if (!NAME.matcher(name).matches()) {
            throw keyError(name + ": expected a name of at most 256 letters, digits and _./:+=@-");
        }
        if (byName.containsKey(name)) {
            throw keyError("key " + name + " already exists");
        }
        return with(version(name, nowMs, DataKey.generate()));
    }

    /**
     * Returns a copy with a new version of a key.
     *
     * @param fromMs when the version becomes active for wrapping, in Unix ms; the delay leaves time
     *     to distribute the file
     */
    public KeySet rotate(String name, long fromMs) {
        of(name);
        return with(version(name, fromMs, DataKey.generate()));
    }

    /**
     * Returns a copy with a key enabled or disabled. A disabled key can neither wrap nor unwrap.
     */
    public KeySet enable(String name, boolean enabled) {
        of(name);
        if (name.equals(MASTER)) {
            throw keyError("the key " + MASTER + " cannot be disabled: everything depends on it");
        }
        Set<String> now = new HashSet<>(disabled);
        if (enabled) {
            now.remove(name);
        } else {
            now.add(name);
        }
        return new KeySet(versions, now, destroyed);
    }

    /** Returns the versions that are retired at a time in Unix ms, oldest first for each key. */
    public List<RetiredVersion> retired(long nowMs) {
        List<RetiredVersion> retired = new ArrayList<>();
        for (List<Version> all : byName.values()) {
            int first = retired.size();
            long untilMs = Long.MAX_VALUE;
            for (Version version : all.reversed()) {
                if (untilMs <= nowMs) {
                    retired.add(
                            first,
                            new RetiredVersion(
                                    version.name(), version.id(), version.fromMs(), untilMs));
                }
                untilMs = Math.min(untilMs, version.fromMs());
            }
        }
        return retired;
    }

    /**
     * Returns a copy without the key material of a version. The caller must ensure that nothing
     * needs it. The id stays, so that a destroyed version can be told from a wrong key file.
     *
     * @throws IngestException {@code KEY} unless the version is {@linkplain #retired retired}
     */
    public KeySet destroy(String id, long nowMs) {
        if (retired(nowMs).stream().noneMatch(version -> version.id().equals(id))) {
            throw keyError(id + " cannot be destroyed: it is not an earlier version of a key");
        }
        Set<String> ids = new HashSet<>(destroyed);
        ids.add(id);
        return new KeySet(
                versions.stream().filter(version -> !version.id().equals(id)).toList(),
                disabled,
                ids);
    }

    /** Returns a summary of every key, in creation order. */
    public List<Summary> summaries() {
        return byName.values().stream()
                .map(all -> {
                    Version newest = all.getLast();
                    return new Summary(
                            newest.name(),
                            all.size(),
                            newest.fromMs(),
                            !disabled.contains(newest.name()));
                })
                .toList();
    }

    /** Returns the currently active version. Throws {@code NO_SUCH_KEY} or {@code KEY_DISABLED}. */
    Version versionForWrapping(String name, long nowMs) {
        List<Version> all = enabled(name);
        for (Version version : all.reversed()) {
            if (version.fromMs() <= nowMs) {
                return version;
            }
        }
        return all.getFirst();
    }

    /** Returns whether the set contains the version with this id. */
    boolean has(String id) {
        return byId.containsKey(id);
    }

    boolean hasName(String name) {
        return byName.containsKey(name);
    }

    /**
     * Returns the version with this id. Throws {@code KEY} if it is not a version of the named key.
     */
    Version versionForUnwrapping(String name, String id) {
        enabled(name);
        if (destroyed.contains(id)) {
            throw keyError("the data key is wrapped with " + id + ", which was destroyed");
        }
        Version version = byId.get(id);
        if (version == null || !version.name().equals(name)) {
            throw keyError(
                    "the data key is wrapped with "
                            + id
                            + ", which is not a version of key "
                            + name);
        }
        return version;
    }

    Version newestMaster() {
        return of(MASTER).getLast();
    }

    List<Version> versions() {
        return versions;
    }

    Set<String> disabled() {
        return disabled;
    }

    Set<String> destroyed() {
        return destroyed;
    }

    private List<Version> enabled(String name) {
        List<Version> all = of(name);
        if (disabled.contains(name)) {
            throw new IngestException(
                    IngestException.Kind.KEY_DISABLED, "the key " + name + " is disabled");
        }
        return all;
    }

    private List<Version> of(String name) {
        List<Version> all = byName.get(name);
        if (all == null) {
            throw new IngestException(
                    IngestException.Kind.NO_SUCH_KEY, "key " + name + " does not exist");
        }
        return all;
    }

    private KeySet with(Version version) {
        if (versions.size() + destroyed.size() >= VERSIONS_MAX) {
            throw keyError("the limit of " + VERSIONS_MAX + " key versions has been reached");
        }
        List<Version> more = new ArrayList<>(versions);
        more.add(version);
        return new KeySet(more, disabled, destroyed);
    }

    private static IngestException keyError(String message) {
        return new IngestException(IngestException.Kind.KEY, message);
    }
}
