package io.cyxcloud.tools.transfer;

import io.cyxcloud.server.error.OperatorException;
import io.cyxcloud.tools.transfer.TransferLocation.Local;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Moves files and objects. A source is deleted only after its copy succeeded, and only if it has
 * not changed meanwhile. Blocking.
 */
public final class Moves {
    private final Transfers transfers;
    private final S3Endpoint source;

    public Moves(Transfers transfers) {
        this.transfers = transfers;
        this.source = transfers.source();
    }

    /** Moves one file or object. */
    public void move(
            TransferLocation from,
            TransferLocation to,
            TransferItem item,
            TransferProgress progress)
            throws IOException {
        if (from.equals(to)) {
            requireOtherStore(to);
        }
        moveChecked(from, to, item, progress);
    }

    /**
     * Moves items from below one location to below another, and reports each failure.
     *
     * @throws OperatorException before any change, if a move would overwrite a source or another
     *     move's result
     */
    public void move(
            TransferLocation from,
            TransferLocation to,
            List<TransferItem> items,
            TransferProgress progress) {
        Set<TransferLocation> targets = new HashSet<>();
        Set<String> fileNames = new HashSet<>();
        for (TransferItem item : items) {
            TransferLocation target = to.resolve(item.name());
            if (!targets.add(target)) {
                throw new OperatorException(
                        "several objects would be moved to " + target + "; nothing was moved");
            }
            if (target instanceof Local(Path file)
                    && !fileNames.add(
                            Normalizer.normalize(file.toString(), Normalizer.Form.NFC)
                                    .toLowerCase(Locale.ROOT))) {
                throw new OperatorException(
                        "some file systems do not distinguish %s from another name; nothing was moved. Use cp, check the files, and then rm"
                                .formatted(file));
            }
        }
        items.stream()
                .map(item -> from.resolve(item.name()))
                .filter(targets::contains)
                .findFirst()
                .ifPresent(this::requireOtherStore);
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

    private void requireOtherStore(TransferLocation both) {
        if (both instanceof Remote object && transfers.isSameBucket(object)) {
            throw new OperatorException(
                    both + " is both a source and a destination; nothing was moved");
        }
    }

    private void moveChecked(
            TransferLocation from,
            TransferLocation to,
            TransferItem item,
            TransferProgress progress)
            throws IOException {
        switch (from) {
            case Local(Path file) -> {
                TransferItem before = transfers.find(from);
                transfers.copyData(from, to, item, progress);
                if (!before.equals(transfers.find(from))) {
                    throw changed(from);
                }
                Files.delete(file);
            }
            case Remote object -> {
                HeadObjectResponse before = source.head(object, null);
                transfers.copyData(from, to, item, progress);
                if (to instanceof Local(Path file)) {
                    try (FileChannel written = FileChannel.open(file)) {
                        written.force(true);
                    }
                }
                // Not every endpoint honors the condition on a delete.
                HeadObjectResponse after = source.head(object, null);
                if (!before.eTag().equals(after.eTag())
                        || !before.lastModified().equals(after.lastModified())) {
                    throw changed(from);
                }
                delete(object, before.eTag());
            }
        }
        progress.fileCompleted();
    }

    private void delete(Remote object, @Nullable String etag) {
        try {
            var _ =
                    source.awaitWithTimeout(
                            source.client()
                                    .deleteObject(request ->
                                            request.bucket(object.bucket())
                                                    .key(object.key())
                                                    .ifMatch(etag)));
        } catch (OperatorException e) {
            if (etag == null || S3Endpoint.status(e) != HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
                throw new OperatorException(
                        "%s was copied, but not deleted: %s".formatted(object, e.getMessage()), e);
            }
            delete(object, null);
        }
    }

    private static OperatorException changed(TransferLocation from) {
        return new OperatorException(from + " changed during the copy, and was not deleted");
    }
}
