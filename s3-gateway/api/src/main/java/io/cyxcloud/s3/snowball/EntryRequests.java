package io.cyxcloud.s3.snowball;

import io.cyxcloud.s3.object.RequestedAttributes;
import io.cyxcloud.s3.protocol.core.HeaderText;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.ObjectHeaders;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.S3Error;
import io.cyxcloud.s3.request.KeyCalls;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.S3Call;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Turns the entries of an archive into PutObject requests. Immutable. */
final class EntryRequests {
    private static final String OPTION = "x-amz-meta-minio-snowball-";
    private static final String PAX_HEADER = "minio.metadata.";

    /** The request headers that describe the archive. All others apply to each object. */
    private static final Pattern OF_ARCHIVE =
            Pattern.compile(
                    "content-(encoding|length|md5|type)|x-amz-(decoded-content-length|trailer)"
                            + "|x-amz-sdk-checksum-algorithm|x-amz-checksum-(?!algorithm).+|"
                            + RequestedAttributes.AUTO_EXTRACT
                            + "|"
                            + OPTION
                            + "(prefix|ignore-dirs|ignore-errors)");

    /** What an entry may set besides the system headers. */
    private static final Pattern OF_ENTRY =
            Pattern.compile(
                    "x-amz-(acl|storage-class|tagging|website-redirect-location"
                            + "|(meta|object-lock)-[!#$%&'*+.^_`|~0-9a-z-]+)");

    private final S3Call archive;
    private final Map<String, String> inherited = new HashMap<>();

    EntryRequests(S3Call archive) {
        this.archive = archive;
        for (String name : archive.headers().names()) {
            if (!OF_ARCHIVE.matcher(name).matches()) {
                inherited.put(name, archive.headers().all(name).getFirst());
            }
        }
    }

    /** Returns a Boolean option, or throws InvalidArgument. */
    boolean option(String name) {
        String value = Objects.toString(archive.headers().first(OPTION + name), "false");
        if (!value.matches("(?i)true|false")) {
            throw Parameters.invalid(OPTION + name, value, "Expected true or false.");
        }
        return Boolean.parseBoolean(value);
    }

    /** Returns whether an entry is the archive's root, {@code ./}, which has no key. */
    static boolean isRoot(TarArchiveEntry entry) {
        return entry.isDirectory() && segments(entry.getName()).isEmpty();
    }

    /**
     * Returns the authorized request for an entry.
     *
     * @throws S3Exception if the entry is invalid or the sender may not write it
     */
    S3Call of(TarArchiveEntry entry) {
        byte type = entry.getLinkFlag();
        if (!entry.isDirectory()
                && type != TarConstants.LF_NORMAL
                && type != TarConstants.LF_OLDNORM) {
            throw S3Error.INVALID_REQUEST.failure(
                    "Only files and directories can be unpacked. Replace links with their files.");
        }
        String prefix = Objects.toString(archive.headers().first(OPTION + "prefix"), "");
        List<String> path = segments(prefix + "/" + entry.getName());
        if (path.contains("..") || segments(entry.getName()).isEmpty()) {
            throw S3Error.INVALID_REQUEST.failure("A name must not be empty or contain '..'.");
        }
        Map<String, String> headers = new HashMap<>(inherited);
        entry.getExtraPaxHeaders()
                .forEach((record, value) -> {
                    if (record.startsWith("minio.")) {
                        headers.put(header(record, value), value);
                    }
                });
        String key = String.join("/", path) + (entry.isDirectory() ? "/" : "");
        return KeyCalls.derive(archive, "PUT", key, Query.parse(null), Headers.of(headers));
    }

    private static String header(String record, String value) {
        String name =
                record.startsWith(PAX_HEADER)
                        ? record.substring(PAX_HEADER.length()).toLowerCase(Locale.ROOT)
                        : "";
        if (!ObjectHeaders.SYSTEM.contains(name) && !OF_ENTRY.matcher(name).matches()) {
            throw S3Error.NOT_IMPLEMENTED.failure(
                    "The PAX record '" + record + "' is not implemented.");
        }
        if (!HeaderText.isValid(value)) {
            throw Parameters.invalid(
                    name, "", "A header value must not contain control characters.");
        }
        return name;
    }

    private static List<String> segments(String path) {
        return Stream.of(path.split("/", -1))
                .filter(one -> !one.isEmpty() && !one.equals("."))
                .toList();
    }
}
