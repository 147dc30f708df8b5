package io.cyxcloud.tools.transfer;

import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.runtime.error.OperatorException;
import io.cyxcloud.runtime.process.DirectoryTree;
import io.cyxcloud.tools.transfer.core.TransferItem;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A source or destination given on the command line: a local path or {@code s3://BUCKET/KEY}. */
public sealed interface TransferLocation {
    String S3_SCHEME = "s3://";

    /** A file or a directory. */
    record Local(Path path) implements TransferLocation {
        @Override
        public String toString() {
            return path.toString();
        }
    }

    /**
     * An object or a key prefix.
     *
     * @param key empty for the entire bucket
     */
    record Remote(String bucket, String key) implements TransferLocation {
        @Override
        public String toString() {
            return S3_SCHEME + bucket + "/" + key;
        }

        /** Returns a request for this object. Throws {@link OperatorException} for a bucket. */
        public S3Request request(String method, @Nullable String versionId) {
            if (key.isEmpty()) {
                throw new OperatorException(this + " is a bucket: expected s3://BUCKET/KEY");
            }
            return S3Request.of(method, bucket, key).with("versionId", versionId);
        }

        /** Returns whether an object is below this prefix, in a bucket of the same name. */
        boolean encloses(Remote object) {
            return bucket.equals(object.bucket) && object.key.startsWith(asDirectory().key);
        }

        /** Returns this location with a trailing slash, unless it is the entire bucket. */
        public Remote asDirectory() {
            return key.isEmpty() || key.endsWith("/") ? this : new Remote(bucket, key + "/");
        }
    }

    static TransferLocation parse(String text) {
        if (text.equals("-")) {
            throw new OperatorException(
                    "'-' is not standard input or output here. Print an object with 'cyxcloud cat', or name a file with ./-");
        }
        return text.startsWith(S3_SCHEME)
                ? remote(text)
                : new Local(DirectoryTree.requireLocal(Path.of(text)));
    }

    static Remote remote(String text) {
        String rest = text.startsWith(S3_SCHEME) ? text.substring(S3_SCHEME.length()) : "";
        int slash = rest.indexOf('/');
        String bucket = slash < 0 ? rest : rest.substring(0, slash);
        if (bucket.isEmpty()) {
            throw new OperatorException(
                    "'" + text + "' has no bucket name: expected s3://BUCKET/KEY");
        }
        return new Remote(bucket, slash < 0 ? "" : rest.substring(slash + 1));
    }

    /**
     * Resolves a relative name against this location.
     *
     * @throws OperatorException if a local name is invalid, could escape the directory, or could be
     *     another's file
     */
    default TransferLocation resolve(String name) {
        return switch (this) {
            case Remote remote -> new Remote(remote.bucket, remote.asDirectory().key + name);
            case Local(Path path) -> {
                if (Stream.of(name.split("/", -1)).anyMatch(Set.of("", ".", "..")::contains)) {
                    throw new OperatorException(
                            "'%s' is not a valid file name inside %s; transfer it alone, to another name"
                                    .formatted(name, path));
                }
                try {
                    // Normalizing would change the meaning of ".." after a link.
                    yield new Local(path.toAbsolutePath().resolve(name));
                } catch (InvalidPathException e) {
                    throw new OperatorException(
                            "'%s' is not a valid %s file name; rename it"
                                    .formatted(
                                            name.replace(TransferItem.UNDECODABLE, ""),
                                            System.getProperty("native.encoding")),
                            e);
                }
            }
        };
    }

    /** Returns the last segment of the path or key. */
    default String fileName() {
        return switch (this) {
            case Remote remote -> remote.key.substring(remote.key.lastIndexOf('/') + 1);
            case Local(Path path) ->
                    String.valueOf(path.toAbsolutePath().normalize().getFileName());
        };
    }
}
