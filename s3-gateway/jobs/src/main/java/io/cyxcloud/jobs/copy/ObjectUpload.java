package io.cyxcloud.jobs.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cyxcloud.events.object.Encryption;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.thread.ParallelKeys;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.s3.encryption.BodyEncryption;
import io.cyxcloud.s3.lock.core.LockParser;
import io.cyxcloud.s3.object.RequestedAttributes;
import io.cyxcloud.s3.protocol.core.ChecksumAlgorithm;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.StorageClasses;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.ImportHeaders;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Creates one object, with one request or in parts. It repeats a part that fails, but never the
 * request that commits. Blocking.
 *
 * @param creation the headers of the first request
 * @param commit the headers of the last request
 */
record ObjectUpload(
        RemoteBucket target,
        String key,
        Map<String, String> creation,
        Map<String, String> commit,
        CopyContext context) {
    ObjectUpload {
        if (!commit.containsKey(ImportHeaders.TIME)
                && RequestedAttributes.isArchive(Headers.of(creation))) {
            // The target would unpack the object over other keys instead of storing it.
            creation = new TreeMap<>(creation);
            creation.remove(RequestedAttributes.AUTO_EXTRACT);
        }
    }

    /** Completes a PUT with the bytes of a part. Thread-safe. */
    interface Content {
        Written send(S3Request put, ContentPart part) throws IOException;
    }

    /**
     * Returns the headers that give a new object its attributes, except for the ACL. They are
     * ordinary headers also for CyxCloud, so every condition of the target's policies applies.
     */
    static Map<String, String> headers(ObjectAttributes attributes) {
        Map<String, String> headers = new TreeMap<>(attributes.headers());
        attributes
                .userMetadata()
                .forEach((name, value) -> headers.put("x-amz-meta-" + name, value));
        if (!attributes.storageClass().equals(ObjectAttributes.DEFAULT.storageClass())) {
            headers.put(StorageClasses.HEADER, attributes.storageClass());
        }
        if (!attributes.tags().isEmpty()) {
            headers.put("x-amz-tagging", S3Request.encode(attributes.tags()));
        }
        if (attributes.retention() != null) {
            headers.putAll(LockParser.headers(attributes.retention(), System.currentTimeMillis()));
        }
        if (attributes.legalHold()) {
            headers.put(LockParser.HOLD_HEADER, "ON");
        }
        if (attributes.encryption() instanceof Encryption.KmsEncryption kms) {
            headers.putAll(BodyEncryption.responseHeadersFor(kms));
            if (!kms.context().isEmpty()) {
                headers.put("x-amz-server-side-encryption-context", kms.context());
            }
        }
        return headers;
    }

    Written run(List<ContentPart> parts, Content content) throws IOException {
        if (parts.getFirst().number() == 0) {
            return content.send(
                    target.request("PUT", key).withHeaders(creation).withHeaders(commit),
                    parts.getFirst());
        }
        S3Request post = target.request("POST", key);
        S3Request start = post.with("uploads", "").withHeaders(creation);
        String importTime = commit.get(ImportHeaders.TIME);
        if (importTime != null) {
            // The target then rejects a purged version before it logs the attributes and parts.
            start = start.withHeaders(Map.of(ImportHeaders.TIME, importTime));
        }
        String id = target.client().callXml(start, new byte[0]).required("UploadId");
        context.uploads().put(id, key);
        try {
            Written written =
                    Written.of(
                            target.client()
                                    .callXml(
                                            post.with("uploadId", id).withHeaders(commit),
                                            sendParts(id, parts, content)));
            context.uploads().remove(id);
            return written;
        } catch (IOException | RuntimeException e) {
            try {
                target.abort(key, id);
                context.uploads().remove(id);
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    /** Returns the document that completes the upload. */
    private byte[] sendParts(String id, List<ContentPart> parts, Content content)
            throws IOException {
        Map<Integer, Written> sent = new ConcurrentSkipListMap<>();
        ParallelKeys.forEach(
                parts,
                context.partsInFlightMax(),
                part -> {
                    S3Request put =
                            target.request("PUT", key)
                                    .with("uploadId", id)
                                    .with("partNumber", Integer.toString(part.number()));
                    sent.put(part.number(), Retries.of(_ -> content.send(put, part)));
                });
        ChecksumAlgorithm algorithm =
                ChecksumAlgorithm.ofName(creation.getOrDefault("x-amz-checksum-algorithm", ""));
        XmlWriter xml = XmlWriter.document("CompleteMultipartUpload");
        sent.forEach((number, part) -> {
            xml.open("Part").text("PartNumber", number).text("ETag", '"' + part.etag() + '"');
            if (algorithm != null && part.checksums().containsKey(algorithm.header())) {
                xml.text(algorithm.element(), part.checksums().get(algorithm.header()));
            }
            xml.close();
        });
        return xml.finish().getBytes(UTF_8);
    }
}
