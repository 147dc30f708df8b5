package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.object.ObjectCommand.ForKey;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequiredPermissions;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles DeleteObjects: up to 1000 keys, each with a separate outcome. */
public final class DeleteObjects implements OperationHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DeleteObjects.class);

    private static final int KEYS_MAX = 1000;
    private static final int DOCUMENT_BYTES_MAX = 2 << 20;

    /** The commands that a request may always have in flight. */
    private static final int SMALL_BATCH_KEYS = 32;

    private static final int LARGE_BATCH_KEYS = 250;

    /**
     * For all requests together. A batch shares a sync of the log, but other writes wait for it.
     */
    private static final Semaphore LARGE_BATCHES = new Semaphore(4);

    /** The outcome for one key. A null error means success. */
    private record Outcome(
            String key,
            @Nullable String version,
            @Nullable S3Exception error,
            @Nullable ObjectAccepted accepted) {}

    @Override
    public Reply handle(S3Call call) throws IOException {
        BucketId bucket = call.bucket();
        Upload upload = call.upload();
        if (!upload.isChecked()) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Missing required header for this request: Content-MD5");
        }
        XmlElement request = XmlElement.parse(call.read(upload, DOCUMENT_BYTES_MAX), "Delete");
        List<XmlElement> objects = request.all("Object");
        if (objects.isEmpty() || objects.size() > KEYS_MAX) {
            throw S3Error.MALFORMED_XML.failure();
        }
        for (XmlElement object : objects) {
            String key = object.childText("Key");
            if (key == null || key.isEmpty()) {
                throw S3Error.MALFORMED_XML.failure();
            }
        }
        boolean quiet = Boolean.parseBoolean(String.valueOf(request.childText("Quiet")).strip());
        return Reply.xml(result(deleteAll(call, bucket, objects), quiet));
    }

    private static List<Outcome> deleteAll(S3Call call, BucketId bucket, List<XmlElement> objects) {
        List<Outcome> outcomes = new ArrayList<>(objects.size());
        while (outcomes.size() < objects.size()) {
            List<XmlElement> rest = objects.subList(outcomes.size(), objects.size());
            boolean isLarge = rest.size() > SMALL_BATCH_KEYS && LARGE_BATCHES.tryAcquire();
            try {
                int count = Math.min(rest.size(), isLarge ? LARGE_BATCH_KEYS : SMALL_BATCH_KEYS);
                outcomes.addAll(deleteBatch(call, bucket, rest.subList(0, count)));
            } finally {
                if (isLarge) {
                    LARGE_BATCHES.release();
                }
            }
        }
        return outcomes;
    }

    private static List<Outcome> deleteBatch(
            S3Call call, BucketId bucket, List<XmlElement> objects) {
        List<CompletableFuture<ForKey>> commands = new ArrayList<>();
        // A denial reads the bucket again, and a read-through migration first copies the key.
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (XmlElement object : objects) {
                commands.add(
                        CompletableFuture.supplyAsync(
                                () -> prepare(call, bucket, object), threads));
            }
        }
        List<ForKey> allowed =
                commands.stream()
                        .filter(command -> !command.isCompletedExceptionally())
                        .map(CompletableFuture::join)
                        .toList();
        var replies = call.backend().metadata().executeAll(allowed).iterator();
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < objects.size(); i++) {
            outcomes.add(outcome(objects.get(i), commands.get(i).thenCompose(_ -> replies.next())));
            S3Exception error = outcomes.getLast().error();
            if (error != null) {
                call.context().setDenial(error.denial());
            }
        }
        return outcomes;
    }

    private static ForKey prepare(S3Call call, BucketId bucket, XmlElement object) {
        String key = Objects.requireNonNull(object.childText("Key"));
        String version = object.childText("VersionId");
        String etag = object.childText("ETag");
        ObjectNames.checkKey(key);
        VersionName named = version == null ? null : ObjectNames.version(version);
        call.require(RequiredPermissions.ofDelete(call.headers(), key, version, etag));
        return call.prepare(
                new ObjectCommand.DeleteObject(
                        call.backend().commandId(),
                        bucket,
                        key,
                        Parameters.deleteCondition(etag),
                        call.backend().nowMs().getAsLong(),
                        named,
                        LockParser.bypassesGovernance(call.headers())));
    }

    private static Outcome outcome(XmlElement object, CompletableFuture<ObjectReply> reply) {
        String key = Objects.requireNonNull(object.childText("Key"));
        String version = object.childText("VersionId");
        try {
            return new Outcome(key, version, null, reply.thenApply(S3ErrorMapper::accepted).join());
        } catch (CompletionException failure) {
            if (!(failure.getCause() instanceof RuntimeException e)) {
                throw failure;
            }
            S3Exception error = S3ErrorMapper.toS3Exception(e);
            if (error == null) {
                LOG.error("failed to delete {}", key, e);
                error = S3Error.INTERNAL_ERROR.failure();
            }
            return new Outcome(key, version, error, null);
        }
    }

    private static String result(List<Outcome> outcomes, boolean quiet) {
        XmlWriter xml = XmlWriter.document("DeleteResult");
        for (Outcome outcome : outcomes) {
            S3Exception error = outcome.error();
            if (error == null && quiet) {
                continue;
            }
            xml.open(error == null ? "Deleted" : "Error").text("Key", outcome.key());
            if (outcome.version() != null) {
                xml.text("VersionId", outcome.version());
            }
            ObjectAccepted accepted = outcome.accepted();
            if (accepted != null && accepted.deleteMarker() && accepted.name() != null) {
                xml.text("DeleteMarker", true)
                        .text("DeleteMarkerVersionId", accepted.name().text());
            }
            if (error != null) {
                xml.text("Code", error.error().code()).text("Message", error.text());
            }
            xml.close();
        }
        return xml.finish();
    }
}
