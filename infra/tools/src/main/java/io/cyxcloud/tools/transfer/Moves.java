package io.cyxcloud.tools.transfer;

import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.jobs.copy.ContentMatch;
import io.cyxcloud.jobs.copy.FileStamp;
import io.cyxcloud.jobs.copy.ListedContent;
import io.cyxcloud.jobs.copy.RemoteVersion;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.PinnedFile;
import io.cyxcloud.runtime.scratch.ScratchCodec;
import io.cyxcloud.runtime.scratch.ScratchTable;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.text.Normalizer;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves files and objects. A source is deleted only after its copy was found to have everything
 * that {@link AttributePath#MV} keeps, and only if it has not changed meanwhile. Blocking.
 */
public final class Moves {
    /** At 4 bytes each, these leave room for a suffix of 24 in a file name of 255 bytes. */
    private static final int ASIDE_CODE_POINTS_MAX = 57;

    private final Transfers transfers;
    private final SourceDeletion deletion;
    private final Map<String, CompletableFuture<Void>> movesByInode = new ConcurrentHashMap<>();

    /**
     * Prepares moves.
     *
     * @param acceptsLoss whether to delete at a store that cannot protect a concurrent change
     */
    public Moves(Transfers transfers, boolean acceptsLoss) {
        this.transfers = transfers;
        this.deletion = new SourceDeletion(transfers.source(), acceptsLoss);
    }

    /** Moves one file or object. */
    public void move(
            TransferLocation from,
            TransferLocation to,
            TransferItem item,
            TransferProgress progress)
            throws IOException {
        if (from.equals(to) && to instanceof Remote both) {
            transfers.requireOtherStore(both);
        }
        moveChecked(from, to, item, progress);
    }

    /**
     * Moves items from below one location to below another, and reports each failure.
     *
     * @throws OperatorException before any change, if a move would overwrite a source or another
     *     move's result, if a source is behind a link to a directory, or if the source's bucket
     *     cannot delete safely
     */
    public void move(
            TransferLocation from,
            TransferLocation to,
            Collection<TransferItem> items,
            TransferProgress progress)
            throws IOException {
        Transfers.requireDeletable(from, items);
        transfers.requireNoOverlap(from, to, items);
        ScratchTable<Boolean> fileNames = transfers.scratch().table(ScratchCodec.FLAG);
        for (TransferItem item : items) {
            if (to.resolve(item.name()) instanceof Local(Path file)) {
                String identity = identity(file);
                if (fileNames.hasKey(identity)) {
                    throw new OperatorException(
                            "a link or the file system may make %s the same file as another; nothing was moved. Use cp, check the files, and then rm"
                                    .formatted(file));
                }
                fileNames.put(true, identity);
            }
        }
        if (from instanceof Remote && !items.isEmpty()) {
            deletion.requirePossible((Remote) from.resolve(items.iterator().next().name()));
        }
        Transfers.forEach(
                items,
                progress,
                item ->
                        moveChecked(
                                from.resolve(item.name()),
                                to.resolve(item.name()),
                                item,
                                progress));
    }

    /** Returns a text that is equal for all paths that may lead to one directory entry. */
    private static String identity(Path file) throws IOException {
        Path existing = file.getParent();
        while (existing != null && !Files.isDirectory(existing)) {
            existing = existing.getParent();
        }
        Path real =
                existing == null ? file : existing.toRealPath().resolve(existing.relativize(file));
        return Normalizer.normalize(real.toString(), Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    }

    private void moveChecked(
            TransferLocation from,
            TransferLocation to,
            TransferItem item,
            TransferProgress progress)
            throws IOException {
        switch (from) {
            case Local(Path file) -> {
                Transfers.requireFile(file);
                // Deleting a hard link changes the stamp of the others, and would fail their
                // uploads.
                String inode = FileStamp.read(file).inode();
                var move = new CompletableFuture<Void>();
                CompletableFuture<Void> earlier = movesByInode.put(inode, move);
                try {
                    if (earlier != null) {
                        earlier.join();
                    }
                    ContentMatch match = transfers.upload(file, to, item, progress);
                    deleteIfCopied(file, (Remote) to, match);
                } finally {
                    movesByInode.remove(inode, move);
                    move.complete(null);
                }
            }
            case Remote object -> {
                RemoteVersion before = transfers.read(AttributePath.MV, object, to);
                requireKept(from, before.denied(), "cannot be read");
                if (to instanceof Local) {
                    requireKept(from, lostInFile(before), "cannot be stored in a file");
                }
                Runnable delete = deletion.prepare(object, before);
                transfers.copyObject(AttributePath.MV, object, before, to, item, progress);
                // At another store, the condition on a delete covers at most the ETag.
                if (!before.equals(transfers.read(AttributePath.MV, object, to))) {
                    throw new OperatorException(
                            from + " changed during the copy, and was not deleted");
                }
                delete.run();
            }
        }
        progress.fileCompleted();
    }

    /**
     * Deletes a file if it has its object's content. It is renamed first, so that no program can
     * open or replace it between the comparison and the deletion. A crash leaves it under that
     * name.
     */
    private void deleteIfCopied(Path file, Remote object, ContentMatch match) {
        long sizeBytes = Objects.requireNonNull(match.file()).sizeBytes();
        ListedContent copy =
                transfers.target().content(object, match.etags().getFirst(), sizeBytes);
        try {
            var _ = PinnedFile.withParent(file, false, parent -> deleteIfEqual(parent, file, copy));
        } catch (IOException e) {
            throw new OperatorException("it was copied, but not deleted: " + S3Endpoint.text(e), e);
        }
    }

    private static boolean deleteIfEqual(PinnedFile parent, Path file, ListedContent copy)
            throws IOException {
        Path name = aside(file);
        Path aside =
                Files.move(parent.entry(file), parent.entry(name), StandardCopyOption.ATOMIC_MOVE);
        try {
            // The rename has changed the ctime, so the upload's stamp proves nothing.
            if (!S3Endpoint.transfer(_ -> copy.matches(aside, FileStamp.read(aside)))) {
                throw new OperatorException("it changed during the move");
            }
            return Files.deleteIfExists(aside);
        } catch (IOException | RuntimeException e) {
            String place = putBack(aside, parent.entry(file)) ? "" : ". It is now " + name;
            throw new OperatorException(
                    "%s was not deleted: %s%s".formatted(file, e.getMessage(), place), e);
        }
    }

    private static Path aside(Path file) {
        int[] name = String.valueOf(file.getFileName()).codePoints().toArray();
        return file.resolveSibling(
                new String(name, 0, Math.min(name.length, ASIDE_CODE_POINTS_MAX))
                        + ".moving-"
                        + Long.toHexString(ThreadLocalRandom.current().nextLong()));
    }

    /** Returns whether the file has its old name again. */
    private static boolean putBack(Path aside, Path file) {
        try {
            Files.createLink(file, aside); // Unlike a rename, a link never replaces a file.
            Files.delete(aside);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static Set<Attribute> lostInFile(RemoteVersion object) {
        return Stream.of(Attribute.values())
                .filter(attribute -> isLostInFile(attribute, object))
                .collect(Collectors.toSet());
    }

    private static boolean isLostInFile(Attribute attribute, RemoteVersion object) {
        ObjectAttributes all = object.attributes();
        return switch (attribute) {
            // Every object has a Content-Type, for which a file has its name.
            case HEADERS ->
                    !Set.of("content-type", ObjectAttributes.REDIRECT)
                            .containsAll(all.headers().keySet());
            case REDIRECT -> all.headers().containsKey(ObjectAttributes.REDIRECT);
            case USER_METADATA -> !all.userMetadata().isEmpty();
            case TAGS -> !all.tags().isEmpty();
            case GRANTS -> !object.sharedWith().isEmpty();
            case ANNOTATIONS -> !object.annotations().isEmpty();
            // These describe how a bucket stores the bytes.
            case ETAG, CHECKSUMS, PARTS, STORAGE_CLASS, KMS_KEY -> false;
            // No move keeps these.
            case VERSION_ID, MODIFIED, RETENTION, EVENT_HOLD, LEGAL_HOLD, OWNER, CUSTOMER_KEY ->
                    false;
        };
    }

    private static void requireKept(TransferLocation from, Set<Attribute> lost, String reason) {
        if (!lost.isEmpty()) {
            throw new OperatorException(
                    "%s was not deleted, because its %s %s. To accept the loss, use cp and then rm"
                            .formatted(from, RemoteVersion.labels(lost), reason));
        }
    }
}
