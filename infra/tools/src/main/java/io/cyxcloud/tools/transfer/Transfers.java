package io.cyxcloud.tools.transfer;

import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.jobs.copy.ContentMatch;
import io.cyxcloud.jobs.copy.CopyContext;
import io.cyxcloud.jobs.copy.FileCopier;
import io.cyxcloud.jobs.copy.FileStamp;
import io.cyxcloud.jobs.copy.RemoteBucket;
import io.cyxcloud.jobs.copy.RemoteVersion;
import io.cyxcloud.jobs.copy.VersionCopier;
import io.cyxcloud.jobs.copy.VersionReader;
import io.cyxcloud.jobs.copy.Written;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.runtime.process.ProgressLines;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchException;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.protocol.core.XmlChildren;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import software.amazon.awssdk.core.internal.util.Mimetype;

/**
 * Copies files and objects in parallel, using multipart transfers for large ones. A download
 * appears under its final name only when it is complete. Failures are reported and do not stop the
 * other copies. Listings and results are in scratch space, and valid until it is closed. Blocking.
 */
public final class Transfers implements AutoCloseable {
    static final int PARALLELISM = 16;
    private static final int PARTS_IN_FLIGHT = 4;

    private final S3Endpoint source;
    private final S3Endpoint endpoint;
    private final CopySettings settings;
    private final Consumer<String> notes;
    private final Scratch scratch = new Scratch();

    /** Transfers one item. */
    interface Step {
        void run(TransferItem item) throws IOException;
    }

    public Transfers(S3Endpoint endpoint) {
        this(endpoint, endpoint, new CopySettings(null, true), _ -> {});
    }

    /**
     * Prepares transfers.
     *
     * @param source serves the sources of copies between buckets; may be {@code endpoint}, which
     *     serves everything else
     * @param notes receives the progress of the steps before and after the copies
     */
    public Transfers(
            S3Endpoint source, S3Endpoint endpoint, CopySettings settings, Consumer<String> notes) {
        this.notes = notes;
        this.source = source;
        this.endpoint = endpoint;
        this.settings = settings;
    }

    S3Endpoint source() {
        return source;
    }

    S3Endpoint target() {
        return endpoint;
    }

    Scratch scratch() {
        return scratch;
    }

    ProgressLines counter(String unit) {
        return new ProgressLines(notes, unit);
    }

    boolean copiesTags() {
        return settings.tags();
    }

    /**
     * Returns whether both endpoints serve the same bucket under this name. Two URLs can lead to
     * one cluster, so it starts an upload at the target and looks for it at the source.
     */
    private boolean isSameBucket(Remote object) {
        if (source.equals(endpoint)) {
            return true;
        }
        String id =
                XmlChildren.required(
                                endpoint.xml(object.request("POST", null).with("uploads", "")),
                                "UploadId")
                        .text();
        try {
            var _ = source.xml(object.request("GET", null).with("uploadId", id));
            return true;
        } catch (OperatorException e) {
            if (Set.of(400, 404).contains(RejectedRequestException.statusOf(e))) {
                return false;
            }
            throw new OperatorException(
                    "cannot check that the two endpoints are different stores (ListParts at the source: %s)"
                            .formatted(e.getMessage()),
                    e);
        } finally {
            endpoint.call(object.request("DELETE", null).with("uploadId", id), "");
        }
    }

    /** Refuses to write or delete items below a target if one of them is a source. */
    void requireNoOverlap(
            Stream<TransferItem> changed, TransferLocation target, Predicate<Remote> isSource) {
        if (target instanceof Remote) {
            changed.map(item -> (Remote) target.resolve(item.name()))
                    .filter(isSource)
                    .findFirst()
                    .ifPresent(this::requireOtherStore);
        }
    }

    /** Refuses to transfer items if the copy of one would overwrite one of them. */
    void requireNoOverlap(
            TransferLocation from, TransferLocation to, Collection<TransferItem> items) {
        if (from instanceof Remote one
                && to instanceof Remote other
                && (one.encloses(other.asDirectory()) || other.encloses(one.asDirectory()))) {
            ScratchTable<Boolean> sources = scratch.table(ScratchCodec.FLAG);
            items.forEach(item -> sources.put(true, from.resolve(item.name()).toString()));
            requireNoOverlap(items.stream(), to, object -> sources.hasKey(object.toString()));
        }
    }

    /** Throws if a key that is both read and changed is one object. */
    void requireOtherStore(Remote both) {
        if (isSameBucket(both)) {
            throw new OperatorException(
                    "the source and the destination overlap at %s; nothing was changed"
                            .formatted(both));
        }
    }

    /**
     * Returns everything below a source, by name, except the empty directory markers that the
     * target cannot hold.
     *
     * @throws OperatorException if such a marker has content
     */
    public ScratchTable<TransferItem> list(TransferLocation source, TransferLocation target)
            throws IOException {
        if (source instanceof Local(Path path) && !Files.isDirectory(path)) {
            throw new OperatorException(path + " is not a directory");
        }
        return list(
                source,
                this.source,
                item -> {
                    boolean isHeld = canHold(target, item.name());
                    if (!isHeld && item.sizeBytes() > 0) {
                        throw new OperatorException(
                                "%s has content, but would be a directory in %s. Rename it with mv first"
                                        .formatted(source.resolve(item.name()), target));
                    }
                    return isHeld;
                });
    }

    ScratchTable<TransferItem> list(
            TransferLocation place, S3Endpoint at, Predicate<TransferItem> isWanted)
            throws IOException {
        ScratchTable<TransferItem> items = scratch.table(TransferListing.ITEM);
        ProgressLines listed = counter("listed in " + place);
        TransferListing.forEach(
                place,
                at,
                item -> {
                    listed.increment();
                    if (isWanted.test(item)) {
                        items.put(item, item.name());
                    }
                });
        return items;
    }

    /** A directory marker's name ends with a slash. That of the listed prefix itself is empty. */
    static boolean canHold(TransferLocation place, String name) {
        return place instanceof Remote remote
                ? !(remote.key() + name).isEmpty()
                : !name.isEmpty() && !name.endsWith("/");
    }

    /**
     * Returns the size and modification time of one file or object. The item's name is not
     * meaningful.
     */
    public TransferItem find(TransferLocation location) throws IOException {
        return switch (location) {
            case Remote remote -> source.find(remote);
            case Local(Path path) -> {
                requireFile(path);
                yield new TransferItem(
                        "", Files.size(path), Files.getLastModifiedTime(path).toMillis(), "");
            }
        };
    }

    static void requireFile(Path path) {
        if (Files.isDirectory(path)) {
            throw new OperatorException(path + " is not a file; use -r to copy a directory");
        }
        if (Files.notExists(path)) {
            throw new OperatorException(
                    path + (Files.isSymbolicLink(path) ? " is a broken link" : " does not exist"));
        }
        if (!Files.isRegularFile(path)) {
            throw new OperatorException(path + " is not a regular file, or cannot be reached");
        }
    }

    /**
     * Refuses to delete files behind a link to a directory, because they may be outside the tree or
     * have another name in it. The location itself may be a link.
     */
    static void requireDeletable(TransferLocation location, Collection<TransferItem> items) {
        if (!(location instanceof Local(Path root))) {
            return;
        }
        for (TransferItem item : items) {
            if (item.name().endsWith(TransferItem.UNDECODABLE)) {
                continue; // It cannot be resolved, so it is never deleted.
            }
            for (String at : item.parents()) {
                if (Files.isSymbolicLink(root.resolve(at))) {
                    throw new OperatorException(
                            "%s is a link to a directory, so nothing was deleted. Remove the link, and transfer its target separately"
                                    .formatted(root.resolve(at)));
                }
            }
        }
    }

    /**
     * Copies items from below {@code source} to below {@code target}, and reports each failure.
     *
     * @throws OperatorException before any change, if a copy would overwrite another's source; and
     *     afterwards, if one download has replaced another
     */
    public void copy(
            TransferLocation source,
            TransferLocation target,
            Collection<TransferItem> items,
            TransferProgress progress)
            throws IOException {
        var _ = copyAll(source, target, items, progress);
    }

    /** Does the same, and returns the successful copies. */
    Collection<NamedMatch> copyAll(
            TransferLocation source,
            TransferLocation target,
            Collection<TransferItem> items,
            TransferProgress progress)
            throws IOException {
        // A copy onto itself changes the storage class.
        if (source instanceof Remote from
                && target instanceof Remote to
                && !from.asDirectory().equals(to.asDirectory())) {
            requireNoOverlap(source, target, items);
        }
        ScratchTable<NamedMatch> copies = scratch.table(NamedMatch.CODEC);
        forEach(
                items,
                progress,
                item -> {
                    String name = item.name();
                    ContentMatch match =
                            copy(source.resolve(name), target.resolve(name), item, progress);
                    copies.put(new NamedMatch(name, match), name);
                });
        requireIntact(source, target, copies);
        return copies;
    }

    /**
     * Throws if a file has lost the content of its object. Links, and file systems that ignore
     * case, give a file several names, so writing or deleting one name can change another.
     */
    void requireIntact(TransferLocation from, TransferLocation to, Collection<NamedMatch> copies) {
        ProgressLines checked = counter("checked");
        copies.forEach(copy -> {
            checked.increment();
            if (from.resolve(copy.name()) instanceof Remote object
                    && to.resolve(copy.name()) instanceof Local(Path file)
                    && !isIntact(object, file, copy.match())) {
                throw new OperatorException(
                        "%s no longer has the content of %s. Another program changed it, or a link or the file system makes it the same file as another"
                                .formatted(file, object));
            }
        });
    }

    private boolean isIntact(Remote object, Path file, ContentMatch match) {
        FileStamp before = Objects.requireNonNull(match.file());
        try {
            FileStamp now = FileStamp.read(file);
            return now.equals(before)
                    || source.content(object, match.etags().getFirst(), before.sizeBytes())
                            .matches(file, now);
        } catch (IOException _) {
            return false;
        }
    }

    /** Runs a step for each item in parallel, and reports each failure. */
    static void forEach(Collection<TransferItem> items, TransferProgress progress, Step step)
            throws IOException {
        ParallelKeys.drain(
                items,
                PARALLELISM,
                item -> {
                    try {
                        step.run(item);
                    } catch (ScratchException e) {
                        throw e;
                    } catch (IOException | RuntimeException e) {
                        progress.printLine(item.label() + ": " + describe(e));
                    }
                });
    }

    private static String describe(Exception failure) {
        return switch (failure) {
            case IOException e -> S3Endpoint.text(e);
            case OperatorException e -> String.valueOf(e.getMessage());
            default -> failure.toString();
        };
    }

    /** Copies one file or object. */
    public ContentMatch copy(
            TransferLocation source,
            TransferLocation target,
            TransferItem item,
            TransferProgress progress)
            throws IOException {
        ContentMatch match =
                switch (source) {
                    case Local(Path file) -> upload(file, target, item, progress);
                    case Remote object -> copyReadable(object, target, item, progress);
                };
        progress.fileCompleted();
        return match;
    }

    private ContentMatch copyReadable(
            Remote object, TransferLocation target, TransferItem item, TransferProgress progress) {
        RemoteVersion original = read(AttributePath.CP, object, target);
        ContentMatch match = copyObject(AttributePath.CP, object, original, target, item, progress);
        if (!original.denied().isEmpty()) {
            progress.printLine(
                    "%s: its %s cannot be read, so the copy may lack them"
                            .formatted(object, RemoteVersion.labels(original.denied())));
        }
        return match;
    }

    /** Reads what a copy needs, and what a move would lose. */
    RemoteVersion read(AttributePath path, Remote object, TransferLocation target) {
        RemoteBucket bucket = source.bucket(object.bucket());
        return source.request(_ ->
                target instanceof Local && path == AttributePath.CP
                        ? VersionReader.readContent(bucket, object.key())
                        : VersionReader.read(bucket, object.key(), one -> isWanted(path, one)));
    }

    private boolean isWanted(AttributePath path, Attribute attribute) {
        return path.keeps(attribute) && (attribute != Attribute.TAGS || settings.tags());
    }

    /** Copies an object. Throws if a copy in a bucket lacks an attribute that was read. */
    ContentMatch copyObject(
            AttributePath path,
            Remote from,
            RemoteVersion original,
            TransferLocation target,
            TransferItem item,
            TransferProgress progress) {
        RemoteBucket bucket = source.bucket(from.bucket());
        return tracked(
                item,
                progress,
                context ->
                        switch (target) {
                            case Local(Path file) ->
                                    download(new FileCopier(bucket, context), original, file, item);
                            case Remote to -> {
                                requireCopyable(from, original, to);
                                RemoteBucket into = endpoint.bucket(to.bucket());
                                yield write(
                                        new VersionCopier(bucket, into, path, overrides(), context),
                                        original,
                                        to.key());
                            }
                        });
    }

    private static ContentMatch download(
            FileCopier files, RemoteVersion original, Path file, TransferItem item) {
        try {
            return S3Endpoint.transfer(_ -> files.download(original, file, item.modifiedMs()));
        } catch (OperatorException e) {
            // A check in advance would race with the other downloads.
            for (Path at = file; at != null; at = at.getParent()) {
                if (at.equals(file) ? Files.isDirectory(at) : Files.isRegularFile(at)) {
                    throw new OperatorException(
                            "%s cannot be both a file and a directory; transfer this object alone, to another name"
                                    .formatted(at),
                            e);
                }
            }
            throw e;
        }
    }

    private void requireCopyable(Remote from, RemoteVersion original, Remote to) {
        boolean isStreamed = !source.equals(endpoint);
        // CopyObject copies the tags by itself, or fails.
        if (original.denied().contains(Attribute.TAGS)
                && (isStreamed || original.listed().etag().contains("-"))) {
            throw new OperatorException(
                    "cannot read the tags. To copy without them, use --no-tags");
        }
        if (isStreamed && from.equals(to) && original.hasAttachments()) {
            requireOtherStore(to);
        }
    }

    private static ContentMatch write(VersionCopier copier, RemoteVersion original, String key) {
        Written written = S3Endpoint.transfer(_ -> copier.write(original, key, Map.of()));
        try {
            var _ =
                    S3Endpoint.transfer(_ -> {
                        copier.finish(original, key, written);
                        return written;
                    });
        } catch (OperatorException e) {
            if (!mayStayUnchecked(copier, original, e)) {
                throw new OperatorException(
                        "the content was copied, and its source was kept: " + e.getMessage(), e);
            }
            copier.context()
                    .notes()
                    .accept(key, "the copy was not checked, because reading it is denied");
        }
        return new ContentMatch(List.of(original.listed().etag(), written.etag()), null);
    }

    /**
     * Returns whether an existing copy passes the check of its attributes that a new one gets.
     *
     * @param isStrict also fails a copy with tags or annotations that its source no longer has, and
     *     a pair whose attributes cannot all be read
     */
    boolean isFinished(Remote from, Remote to, boolean isStrict) {
        RemoteVersion original = read(AttributePath.CP, from, to);
        if (isStrict && !original.denied().isEmpty()) {
            return false;
        }
        Set<Attribute> exact =
                Stream.of(Attribute.values())
                        .filter(one -> isStrict && isWanted(AttributePath.CP, one))
                        .collect(Collectors.toSet());
        var copier =
                new VersionCopier(
                        source.bucket(from.bucket()),
                        endpoint.bucket(to.bucket()),
                        AttributePath.CP,
                        overrides(),
                        context(_ -> {}, (_, _) -> {}));
        try {
            return endpoint.request(_ -> copier.isFinished(original, to.key(), exact));
        } catch (OperatorException e) {
            return !isStrict && mayStayUnchecked(copier, original, e);
        }
    }

    /** A copy that one request has created need not be readable, while its source remains. */
    private static boolean mayStayUnchecked(
            VersionCopier copier, RemoteVersion original, OperatorException failure) {
        return copier.path() != AttributePath.MV
                && !original.hasAttachments()
                && RejectedRequestException.statusOf(failure) == 403;
    }

    /** Returns only if the object has the file's current content. */
    ContentMatch upload(
            Path file, TransferLocation target, TransferItem item, TransferProgress progress) {
        if (!(target instanceof Remote object)) {
            throw new OperatorException("the source or the target must be s3://BUCKET/KEY");
        }
        requireFile(file);
        ObjectAttributes attributes =
                ObjectAttributes.DEFAULT.withMetadata(
                        Map.of("content-type", Mimetype.getInstance().getMimetype(file)), Map.of());
        return tracked(item, progress, context -> upload(file, object, attributes, context));
    }

    /** Uploads a file with the given attributes, except for an ACL. */
    public void upload(Path file, Remote target, ObjectAttributes attributes) {
        upload(file, target, attributes, context(_ -> {}, (_, _) -> {}));
    }

    private ContentMatch upload(
            Path file, Remote target, ObjectAttributes attributes, CopyContext context) {
        return S3Endpoint.transfer(_ ->
                new FileCopier(endpoint.bucket(target.bucket()), context)
                        .upload(file, target.key(), attributes, overrides()));
    }

    private Map<String, String> overrides() {
        return settings.storageClass() == null
                ? Map.of()
                : Map.of(StorageClasses.HEADER, settings.storageClass());
    }

    /** Reports the bytes of one copy, and in the end takes back those that were sent twice. */
    private static ContentMatch tracked(
            TransferItem item,
            TransferProgress progress,
            Function<CopyContext, ContentMatch> copy) {
        AtomicLong counted = new AtomicLong();
        ContentMatch match =
                copy.apply(
                        context(
                                sizeBytes -> {
                                    counted.addAndGet(sizeBytes);
                                    progress.addBytes(sizeBytes);
                                },
                                (key, text) -> progress.printLine(key + ": " + text)));
        progress.addBytes(item.sizeBytes() - counted.get());
        return match;
    }

    private static CopyContext context(RawS3Client.Meter meter, BiConsumer<String, String> notes) {
        return new CopyContext(meter, notes, new ConcurrentHashMap<>(), PARTS_IN_FLIGHT);
    }

    /** Deletes the given items below a location. */
    public void delete(TransferLocation location, Collection<TransferItem> items)
            throws IOException {
        requireDeletable(location, items);
        ProgressLines deleted = counter("deleted");
        switch (location) {
            case Local _ -> {
                for (TransferItem item : items) {
                    if (location.resolve(item.name()) instanceof Local(Path file)) {
                        PinnedFile.delete(file);
                        deleted.increment();
                    }
                }
            }
            case Remote remote -> {
                String prefix = remote.asDirectory().key();
                items.stream()
                        .map(item -> prefix + item.name())
                        .gather(Gatherers.windowFixed(S3Endpoint.DELETE_BATCH_MAX))
                        .forEach(keys -> {
                            endpoint.delete(remote.bucket(), keys);
                            keys.forEach(_ -> deleted.increment());
                        });
            }
        }
    }

    @Override
    public void close() {
        scratch.close();
    }
}
