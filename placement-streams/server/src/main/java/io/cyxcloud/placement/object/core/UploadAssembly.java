package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.checksum.MessageDigests;
import io.cyxcloud.events.checksum.PartsChecksum;
import io.cyxcloud.events.object.ObjectBody.Streamed;
import io.cyxcloud.events.object.ObjectCommand.CompleteUpload;
import io.cyxcloud.events.object.ObjectContent;
import io.cyxcloud.events.object.ObjectIdentity;
import io.cyxcloud.events.object.ObjectTemplate;
import io.cyxcloud.events.object.ObjectVersion;
import io.cyxcloud.events.object.PartReference;
import io.cyxcloud.events.object.UploadChecksum;
import io.cyxcloud.events.object.UploadPart;
import io.cyxcloud.events.object.WriteCondition;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.query.ObjectReply.ObjectRejected;
import io.cyxcloud.placement.api.query.Rejection;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Assembles an object from the parts of a multipart upload, following S3's rules. */
final class UploadAssembly {
    /** The minimum size of every part except the last. */
    static final long PART_BYTES_MIN = UploadPart.SIZE_BYTES_MIN;

    private UploadAssembly() {}

    /** Returns the rejection if the listed parts do not form a valid object. */
    static Optional<ObjectRejected> check(
            Map<Integer, UploadPart> parts, List<PartReference> listed) {
        if (listed.isEmpty() || listed.size() > UploadPart.NUMBER_MAX) {
            return reject(Rejection.INVALID_ARGUMENT, listed.size() + " parts: expected 1..10000");
        }
        int previousNumber = 0;
        for (PartReference reference : listed) {
            if (reference.number() <= previousNumber) {
                return reject(
                        Rejection.INVALID_PART_ORDER,
                        "part " + reference.number() + " after part " + previousNumber);
            }
            previousNumber = reference.number();
        }
        for (PartReference reference : listed) {
            UploadPart part = parts.get(reference.number());
            if (part == null || !part.etag().equalsIgnoreCase(reference.etag())) {
                return reject(
                        Rejection.INVALID_PART,
                        "part " + reference.number() + " with ETag " + reference.etag());
            }
            if (reference.number() != listed.getLast().number()
                    && part.sizeBytes() < PART_BYTES_MIN) {
                return reject(
                        Rejection.ENTITY_TOO_SMALL,
                        "part " + reference.number() + " has " + part.sizeBytes() + " bytes");
            }
        }
        return Optional.empty();
    }

    /** Returns the assembled version. The parts must have passed {@link #check}. */
    static ObjectVersion assemble(
            ObjectTemplate template, Map<Integer, UploadPart> parts, CompleteUpload complete) {
        List<UploadPart> chosen =
                complete.parts().stream().map(reference -> part(parts, reference)).toList();
        var content =
                new ObjectContent(
                        chosen.stream().mapToLong(UploadPart::sizeBytes).sum(),
                        etag(chosen),
                        checksums(template.effectiveChecksum(), chosen),
                        new Streamed(
                                chosen.stream().flatMap(part -> part.streams().stream()).toList()),
                        PartsChecksum.concatenate(template.effectiveChecksum(), chosen),
                        chosen.getLast().number() == chosen.size()
                                ? Bytes.copyOf(md5s(chosen))
                                : Bytes.EMPTY);
        return new ObjectVersion(
                new ObjectIdentity(complete.version(), complete.atMs()),
                content,
                template.attributes());
    }

    /** Returns whether the version's checksum matches the client's, or the client sent none. */
    static boolean matchesExpectedChecksum(
            ObjectTemplate template, CompleteUpload complete, ObjectVersion version) {
        String expected = complete.checksum();
        UploadChecksum rule = template.effectiveChecksum();
        if (expected == null) {
            return true;
        }
        String computed = version.checksums().get(rule.algorithm());
        return computed != null && rule.matches(computed, expected);
    }

    /** Returns what identifies a request: its parts, their checksums and its condition. */
    static Bytes digest(CompleteUpload complete) {
        StringBuilder text = new StringBuilder(complete.listedChecksums().toHex());
        for (PartReference part : complete.parts()) {
            String etag = part.etag().toLowerCase(Locale.ROOT);
            text.append(" " + part.number() + ":" + etag.length() + ":" + etag);
        }
        text.append(
                switch (complete.condition()) {
                    case WriteCondition.Always _ -> " always";
                    case WriteCondition.IfAbsent(String etag) -> " if-none-match " + etag;
                    case WriteCondition.IfEtag(String etag) -> " if-match " + etag;
                    case WriteCondition.Imported(var after, var afterEtag, var etag, var replica) ->
                            String.join(
                                    " ",
                                    " import",
                                    after == null ? "" : after.text(),
                                    afterEtag,
                                    etag == null ? "" : etag,
                                    replica == null
                                            ? ""
                                            : replica.sequence() + " " + replica.name().text());
                });
        return Bytes.copyOf(
                MessageDigests.sha256().digest(text.toString().getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the object's checksums, which are empty if a part has none. */
    private static Map<String, String> checksums(UploadChecksum rule, List<UploadPart> parts) {
        return PartsChecksum.of(rule, parts)
                .map(value -> Map.of(rule.algorithm(), value))
                .orElse(Map.of());
    }

    private static byte[] md5s(List<UploadPart> parts) {
        return HexFormat.of()
                .parseHex(parts.stream().map(UploadPart::etag).collect(Collectors.joining()));
    }

    /**
     * Returns the multipart ETag: the hex MD5 of the parts' MD5s, followed by "-" and the part
     * count.
     */
    static String etag(List<UploadPart> parts) {
        MessageDigest md5 = MessageDigests.md5();
        return HexFormat.of().formatHex(md5.digest(md5s(parts))) + "-" + parts.size();
    }

    private static UploadPart part(Map<Integer, UploadPart> parts, PartReference reference) {
        UploadPart part = parts.get(reference.number());
        if (part == null) {
            throw new IllegalStateException("part " + reference.number() + " was not checked");
        }
        return part;
    }

    private static Optional<ObjectRejected> reject(Rejection reason, String detail) {
        return Optional.of(new ObjectRejected(reason, detail));
    }
}
