package io.cyxcloud.s3.listing;

import io.cyxcloud.placement.api.query.ListQuery;
import io.cyxcloud.placement.api.query.ListedChecksum;
import io.cyxcloud.placement.api.query.ListedObject;
import io.cyxcloud.placement.api.query.ObjectPage;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.Owner;
import io.cyxcloud.s3.protocol.core.Query;
import io.cyxcloud.s3.protocol.core.RestoreStatus;
import io.cyxcloud.s3.protocol.core.UriCodec;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.AsOf;
import io.cyxcloud.s3.request.Parameters;
import io.cyxcloud.s3.request.ReadThrough;
import io.cyxcloud.s3.request.S3Call;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The request parameters and XML output that the object listing operations share. */
record ListingParameters(String prefix, String delimiter, int keysMax, boolean urlEncoded) {
    static ListingParameters of(Query query) {
        return new ListingParameters(
                Parameters.text(query, "prefix"),
                Parameters.text(query, "delimiter"),
                Parameters.count(query, "max-keys", ListQuery.KEYS_MAX),
                Parameters.urlEncoded(query));
    }

    /**
     * Fetches a page of the request's bucket. With max-keys=0 the page is empty and not truncated.
     */
    ObjectPage fetch(S3Call call, String startAfter) {
        var bucket = call.bucket();
        OptionalLong asOf = AsOf.of(call);
        if (keysMax == 0) {
            return ObjectPage.EMPTY;
        }
        ListQuery query = new ListQuery(bucket, prefix, delimiter, startAfter, keysMax);
        return asOf.isPresent()
                ? call.backend().metadata().listAsOf(query, asOf.getAsLong())
                : ReadThrough.of(call)
                        .map(source -> source.list(query))
                        .orElseGet(() -> call.backend().metadata().list(query));
    }

    /** Returns the key after which a page starts, given the client's marker. */
    String startAfter(S3Call call, String marker) {
        return grouping(call).startAfterMarker(marker);
    }

    /** Returns whether the listing shows a key as a common prefix. */
    boolean isGrouped(S3Call call, String key) {
        return grouping(call).commonPrefix(key) != null;
    }

    private ListQuery grouping(S3Call call) {
        return new ListQuery(call.bucket(), prefix, delimiter, "", 0);
    }

    /** URL-encodes a key if the client requested it. */
    String encoded(String key) {
        return urlEncoded ? UriCodec.encodePath(key) : key;
    }

    void writeParameters(XmlWriter xml) {
        xml.text("Prefix", encoded(prefix)).text("MaxKeys", keysMax);
        if (!delimiter.isEmpty()) {
            xml.text("Delimiter", encoded(delimiter));
        }
        if (urlEncoded) {
            xml.text("EncodingType", "url");
        }
    }

    /** Writes the fields that follow the key in every object entry. */
    void writeObject(XmlWriter xml, ListedObject entry) {
        xml.text("LastModified", IsoTime.formatSeconds(entry.modifiedMs()))
                .text("ETag", "\"" + entry.etag() + "\"")
                .text("Size", entry.sizeBytes())
                .text("StorageClass", entry.storageClass());
        writeChecksum(xml, entry.checksum());
    }

    static void writeChecksum(XmlWriter xml, @Nullable ListedChecksum checksum) {
        if (checksum != null) {
            xml.text("ChecksumAlgorithm", checksum.algorithm())
                    .text("ChecksumType", checksum.type().name());
        }
    }

    /** Writes the contents and common prefixes for ListObjects and ListObjectsV2. */
    void writeContents(S3Call call, XmlWriter xml, ObjectPage page, boolean withOwner) {
        Function<@Nullable String, Owner> owners = call.owners();
        var metadata =
                ListedMetadata.of(
                        call,
                        page.entries(),
                        entry -> ListedMetadata.find(call, entry.key(), null, entry.etag()));
        for (ListedObject entry : page.entries()) {
            xml.open("Contents").text("Key", encoded(entry.key()));
            writeObject(xml, entry);
            RestoreStatus.write(xml, call.headers(), entry.storageClass());
            if (withOwner) {
                Owner owner = owners.apply(entry.owner());
                xml.person("Owner", owner.id(), owner.displayName());
            }
            metadata.next().write(xml);
            xml.close();
        }
        writePrefixes(xml, page.commonPrefixes());
    }

    void writePrefixes(XmlWriter xml, List<String> prefixes) {
        for (String common : prefixes) {
            xml.open("CommonPrefixes").text("Prefix", encoded(common)).close();
        }
    }
}
