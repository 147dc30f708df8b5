package io.cyxcloud.s3.object;

import io.cyxcloud.events.object.ObjectCommand;
import io.cyxcloud.events.value.BucketId;
import io.cyxcloud.events.value.VersionName;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectAccepted;
import io.cyxcloud.s3.body.Upload;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.protocol.core.ObjectNames;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.Backend;
import io.cyxcloud.s3.request.OperationHandler;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.Reply;
import io.cyxcloud.s3.request.RequiredPermissions;
import io.cyxcloud.s3.request.S3Call;
import io.cyxcloud.s3.request.S3ErrorMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles DeleteObjects: up to 1000 keys, each with a separate outcome. */
public final class DeleteObjects implements OperationHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DeleteObjects.class);

    private static final int KEYS_MAX = 1000;
    private static final int DOCUMENT_BYTES_MAX = 2 << 20;

    /** The concurrent delete commands that a request may always have. */
    private static final int OWN_COMMANDS_MAX = 32;

    /**
     * Further commands, for all requests together. Concurrent commands share a sync of the log, but
     * other writes wait behind them.
     */
    private static final Semaphore SHARED_COMMANDS = new Semaphore(512);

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
        byte[] document = call.read(upload, DOCUMENT_BYTES_MAX);
        XmlElement request = XmlElement.parse(document, "Delete");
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
        Semaphore own = new Semaphore(OWN_COMMANDS_MAX);
        List<Future<Outcome>> running = new ArrayList<>(objects.size());
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (XmlElement object : objects) {
                Semaphore permits = acquire(own);
                running.add(
                        threads.submit(() -> {
                            try {
                                return delete(call, bucket, object);
                            } finally {
                                permits.release();
                            }
                        }));
            }
        }
        return running.stream().map(DeleteObjects::outcome).toList();
    }

    /** Takes a permit, and returns the semaphore that it came from. */
    private static Semaphore acquire(Semaphore own) {
        if (SHARED_COMMANDS.tryAcquire()) {
            return SHARED_COMMANDS;
        }
        own.acquireUninterruptibly();
        return own;
    }

    private static Outcome outcome(Future<Outcome> done) {
        try {
            return done.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static Outcome delete(S3Call call, BucketId bucket, XmlElement object) {
        Backend backend = call.backend();
        String name = object.childText("Key");
        String key = name == null ? "" : name;
        String version = object.childText("VersionId");
        try {
            ObjectNames.checkKey(key);
            VersionName named = version == null ? null : ObjectNames.version(version);
            call.require(
                    RequiredPermissions.ofDelete(
                            call.headers(), key, version, object.childText("ETag")));
            ObjectAccepted accepted =
                    S3ErrorMapper.accepted(
                            call.execute(
                                    new ObjectCommand.DeleteObject(
                                            backend.commandId(),
                                            bucket,
                                            key,
                                            Parameters.deleteCondition(object.childText("ETag")),
                                            backend.nowMs().getAsLong(),
                                            named,
                                            LockParser.bypassesGovernance(call.headers()))));
            return new Outcome(key, version, null, accepted);
        } catch (RuntimeException e) {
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
