package io.cyxcloud.tools.transfer;

import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.jobs.copy.ContentMatch;
import io.cyxcloud.jobs.copy.FileCopier;
import io.cyxcloud.jobs.copy.FileStamp;
import io.cyxcloud.jobs.copy.ListedContent;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.runtime.process.ProgressLines;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.MirrorPlan;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a mirror. An item is skipped only if its content is known to be equal on both sides:
 * either {@link ListedContent} finds that now, or an earlier run did and neither side has changed.
 * Between buckets, the first match also needs the attributes, because some follow the content.
 * Listings do not show their later changes, so only a run that verifies finds those.
 *
 * <p>The times of the two sides are never compared. Even an object that is newer than its file's
 * ctime may be outdated: the file's directory was renamed, the file changed before the commit, or
 * another client wrote the object. Blocking, and used by one thread.
 */
public final class Mirror {
    /** Exceeds the coarsest tick of a file system's clock, FAT's 2 seconds. */
    private static final Duration TICK_MAX = Duration.ofSeconds(3);

    private final Transfers transfers;
    private final TransferLocation source;
    private final TransferLocation target;
    private final Instant start;
    private final boolean verifies;
    private final MatchCache cache;
    private final ScratchTable<NamedMatch> matches;

    /**
     * Prepares a run. At least one location must be in a bucket.
     *
     * @param start the current time
     * @param verifies whether to ignore earlier runs, and compare all that a copy keeps
     */
    public Mirror(
            Transfers transfers,
            TransferLocation source,
            TransferLocation target,
            Path cacheDirectory,
            Instant start,
            boolean verifies) {
        this.transfers = transfers;
        this.source = source;
        this.target = target;
        this.start = start;
        this.verifies = verifies;
        this.cache =
                new MatchCache(
                        cacheDirectory,
                        identity(source) + "\0" + identity(target) + "\0" + transfers.copiesTags(),
                        transfers.scratch());
        this.matches = transfers.scratch().table(NamedMatch.CODEC);
    }

    /** Leaves out the endpoint, because {@code --direct} has another one in each run. */
    private static String identity(TransferLocation location) {
        return switch (location) {
            case Local(Path path) -> path.toAbsolutePath().toString();
            case Remote remote -> remote.asDirectory().toString();
        };
    }

    /**
     * Plans the changes that make the target a mirror of the source.
     *
     * @throws OperatorException if one lies inside the other
     */
    public MirrorPlan plan() throws IOException {
        ScratchTable<TransferItem> wanted = transfers.list(source, target);
        ScratchTable<TransferItem> present =
                transfers.list(
                        target,
                        transfers.target(),
                        item -> !item.name().isEmpty() && Transfers.canHold(source, item.name()));
        ScratchTable<TransferItem> copies = newItems();
        ProgressLines compared = transfers.counter("compared");
        ParallelKeys.drain(
                wanted,
                Transfers.PARALLELISM,
                item -> {
                    String name = item.name();
                    if (name.isEmpty() && item.sizeBytes() == 0) {
                        return; // A prefix that has only its own marker counts as empty.
                    }
                    present.find(name)
                            .map(copy -> compare(item, copy))
                            .ifPresentOrElse(
                                    match -> matches.put(new NamedMatch(name, match), name),
                                    () -> copies.put(item, name));
                    compared.increment();
                });
        ScratchTable<TransferItem> surplus = newItems();
        ScratchTable<TransferItem> abandoned = newItems();
        for (TransferItem item : present) {
            if (!wanted.hasKey(item.name())) {
                (isAbandoned(item) ? abandoned : surplus).put(item, item.name());
            }
        }
        MirrorPlan plan = new MirrorPlan(copies, surplus, abandoned, matches.size());
        if (source instanceof Remote from) {
            // Whatever lands below the source would be a source in the next run.
            transfers.requireNoOverlap(
                    Stream.concat(plan.copies().stream(), plan.surplus().stream()),
                    target,
                    from::encloses);
        }
        return plan;
    }

    private ScratchTable<TransferItem> newItems() {
        return transfers.scratch().table(TransferListing.ITEM);
    }

    private boolean isAbandoned(TransferItem item) {
        return target instanceof Local
                && FileCopier.isPartial(item.name())
                && item.modifiedMs() < start.toEpochMilli();
    }

    /** Returns null if the two differ or cannot be read. The copy then reports any failure. */
    private @Nullable ContentMatch compare(TransferItem item, TransferItem copy) {
        String name = item.name();
        try {
            if (source.resolve(name) instanceof Local(Path file)) {
                return compare(name, file, content(transfers.target(), target, copy));
            }
            ListedContent original = content(transfers.source(), source, item);
            if (target.resolve(name) instanceof Local(Path file)) {
                return compare(name, file, original);
            }
            var match = new ContentMatch(List.of(item.etag(), copy.etag()), null);
            if (item.sizeBytes() != copy.sizeBytes()) {
                return null;
            }
            boolean isSame =
                    isRecorded(name, match)
                            || (original.matches(content(transfers.target(), target, copy))
                                    && transfers.isFinished(
                                            (Remote) source.resolve(name),
                                            (Remote) target.resolve(name),
                                            verifies));
            return isSame ? match : null;
        } catch (IOException | OperatorException _) {
            return null;
        }
    }

    private @Nullable ContentMatch compare(String name, Path file, ListedContent object)
            throws IOException {
        PinnedFile.Action<Optional<ContentMatch>> comparison =
                pinned -> {
                    FileStamp stamp = FileStamp.read(pinned.path());
                    var match = new ContentMatch(List.of(object.etag()), stamp);
                    boolean isSame =
                            Files.isRegularFile(pinned.path())
                                    && stamp.sizeBytes() == object.sizeBytes()
                                    && (isRecorded(name, match)
                                            || object.matches(pinned.path(), stamp));
                    return isSame ? Optional.of(match) : Optional.empty();
                };
        return PinnedFile.with(file, comparison).orElse(null);
    }

    private boolean isRecorded(String name, ContentMatch match) {
        return !verifies && cache.contains(name, match);
    }

    /** Tells the user what is known to be equal in the items that this run skips. */
    public String compared() {
        if (source instanceof Local || target instanceof Local) {
            return verifies
                    ? "content"
                    : "content, trusting unchanged file times (--verify reads every file)";
        }
        if (!verifies) {
            return "content only (--verify also compares tags and other attributes)";
        }
        return transfers.copiesTags()
                ? "content and attributes"
                : "content and attributes but tags";
    }

    private static ListedContent content(
            S3Endpoint endpoint, TransferLocation prefix, TransferItem item) {
        return endpoint.content(
                (Remote) prefix.resolve(item.name()), item.etag(), item.sizeBytes());
    }

    /**
     * Copies items and reports each failure. If there is none, it deletes the surplus. Only files
     * that are abandoned or in the way of a download are deleted first.
     *
     * @return whether every copy succeeded
     * @throws OperatorException if a file in the target does not have its content afterwards
     */
    public boolean apply(MirrorPlan plan, TransferProgress progress) throws IOException {
        try {
            // An interrupted copy can have the ETag of an earlier, complete one, so forget that.
            save();
        } catch (IOException _) {
            // The caller saves again afterwards, and reports the failure.
        }
        Collection<TransferItem> copies = plan.copies();
        Collection<TransferItem> remaining = plan.surplus();
        if (target instanceof Local(Path root)) {
            // Downloads follow links, so unlike the surplus these are deleted behind links too.
            for (TransferItem item : plan.abandoned()) {
                PinnedFile.delete(root.resolve(item.name()));
            }
            remaining = makeWay(copies, plan.surplus());
        }
        Collection<NamedMatch> copied = transfers.copyAll(source, target, copies, progress);
        copied.forEach(one -> matches.put(one, one.name()));
        if (copied.size() < copies.size()) {
            return false;
        }
        if (!remaining.isEmpty()) {
            progress.close(); // A full bar would suggest that the run has finished.
            progress.printLine(
                    "deleting %s from %s"
                            .formatted(
                                    Plural.of(
                                            remaining.size(),
                                            target instanceof Local ? "file" : "object"),
                                    target));
        }
        transfers.delete(target, remaining);
        transfers.requireIntact(source, target, matches);
        return true;
    }

    /** Lets a file take the name of a directory, and the reverse. Returns the other surplus. */
    private Collection<TransferItem> makeWay(
            Collection<TransferItem> copies, Collection<TransferItem> surplus) throws IOException {
        ScratchTable<Boolean> files = transfers.scratch().table(ScratchCodec.FLAG);
        ScratchTable<Boolean> directories = transfers.scratch().table(ScratchCodec.FLAG);
        for (TransferItem item : copies) {
            files.put(true, item.name());
            item.parents().forEach(parent -> directories.put(true, parent));
        }
        ScratchTable<TransferItem> inTheWay = newItems();
        ScratchTable<TransferItem> others = newItems();
        for (TransferItem item : surplus) {
            boolean isInTheWay =
                    directories.hasKey(item.name())
                            || item.parents().stream().anyMatch(files::hasKey);
            (isInTheWay ? inTheWay : others).put(item, item.name());
        }
        transfers.delete(target, inTheWay);
        for (TransferItem item : copies) {
            try {
                if (target.resolve(item.name()) instanceof Local(Path file)) {
                    deleteEmptyDirectories(file);
                }
            } catch (IOException | OperatorException _) {
                // The download reports what is still in its way, or wrong with its name.
            }
        }
        return others;
    }

    private static void deleteEmptyDirectories(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                for (Path child : children) {
                    deleteEmptyDirectories(child);
                }
            }
            PinnedFile.delete(path);
        }
    }

    /** Saves the matches of this run, so that the next one need not compare them. */
    public void save() throws IOException {
        cache.write(matches.stream().filter(one -> isSettled(one.match())), start);
    }

    /**
     * Returns whether the next write must change the stamp, which it need not do within one tick;
     * see Git's "racy-git". A download's ctime is always recent, but it gets its object's time, and
     * a write would replace that.
     */
    private boolean isSettled(ContentMatch match) {
        FileStamp file = match.file();
        if (file == null) {
            return true;
        }
        FileTime time = target instanceof Local ? file.modified() : file.changed();
        return time.toInstant().isBefore(start.minus(TICK_MAX));
    }
}
