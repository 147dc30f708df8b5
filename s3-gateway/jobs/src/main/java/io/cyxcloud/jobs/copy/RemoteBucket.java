package io.cyxcloud.jobs.copy;

import io.cyxcloud.jobs.copy.core.ListedKeyVersion;
import io.cyxcloud.jobs.copy.core.ListingPage;
import io.cyxcloud.jobs.s3client.http.RawS3Client;
import io.cyxcloud.jobs.s3client.http.RejectedRequestException;
import io.cyxcloud.jobs.s3client.http.S3Request;
import io.cyxcloud.placement.listing.core.Listing;
import io.cyxcloud.runtime.pki.RootCredentials;
import io.cyxcloud.s3.protocol.core.Headers;
import io.cyxcloud.s3.protocol.core.HttpDate;
import io.cyxcloud.s3.protocol.core.Preconditions;
import io.cyxcloud.s3.protocol.core.S3Exception;
import io.cyxcloud.s3.protocol.core.XmlElement;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import io.cyxcloud.s3.request.S3Call;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One side of a copy. Blocking and thread-safe. A response that cannot be used is a {@link
 * ProtocolException}.
 *
 * @param versioned whether it is listed with versions
 * @param locked whether it has Object Lock
 */
public record RemoteBucket(RawS3Client client, String name, boolean versioned, boolean locked) {
    public static final int PAGE_VERSIONS = 1_000;

    /** Limits the versions in memory for one key, and for one page's keys. */
    static final int VERSIONS_MAX = 50_000;

    /** Returns a bucket of which only the current versions are used. */
    public static RemoteBucket current(RawS3Client client, String name) {
        return new RemoteBucket(client, name, false, false);
    }

    /** Reads a bucket's settings. */
    public static RemoteBucket inspect(RawS3Client client, String name) throws IOException {
        RemoteBucket plain = current(client, name);
        return new RemoteBucket(client, name, !plain.versioning().isEmpty(), plain.hasObjectLock());
    }

    /**
     * Confines the client of a CyxCloud cluster to the buckets of root's account, if its key
     * belongs to that account. Such a key could otherwise write to a bucket that a tenant has
     * created under the expected name. A key that may not list buckets counts as one of root's
     * account.
     */
    public void confineToRootsAccount() throws IOException {
        XmlElement owner;
        try {
            S3Request list = S3Request.of("GET", "", "").with("max-buckets", "1");
            owner = client.readXml(list).child("Owner");
        } catch (RejectedRequestException e) {
            if (e.status() != 403) {
                throw e;
            }
            owner = null;
        }
        if (owner == null || RootCredentials.OWNER_ID.equals(owner.childText("ID"))) {
            var _ = client.sending(S3Call.EXPECTED_OWNER, RootCredentials.OWNER_ID);
        }
    }

    public boolean isVersioningEnabled() throws IOException {
        return versioning().equals("Enabled");
    }

    /** Returns Enabled, Suspended, or empty for a bucket that was never versioned. */
    public String versioning() throws IOException {
        return Objects.toString(xml(request("GET", ""), "versioning").childText("Status"), "");
    }

    /** Sets the status Enabled or Suspended, unless the bucket has it. */
    public void setVersioning(String status) throws IOException {
        if (!versioning().equals(status)) {
            String document =
                    XmlWriter.document("VersioningConfiguration").text("Status", status).finish();
            var _ =
                    client.call(
                            request("PUT", "").with("versioning", ""),
                            document.getBytes(StandardCharsets.UTF_8));
        }
    }

    public boolean hasObjectLock() throws IOException {
        return "Enabled"
                .equals(xml(request("GET", ""), "object-lock").childText("ObjectLockEnabled"));
    }

    /** Returns the version that a HEAD response describes. Without an id, it is the current one. */
    public static ListedKeyVersion described(String key, @Nullable String id, Headers head)
            throws ProtocolException {
        Long modifiedMs = HttpDate.parse(Objects.toString(head.first("last-modified")));
        String length = Objects.toString(head.first("content-length"));
        String etag = head.first("etag");
        if (modifiedMs == null || etag == null || !length.matches("[0-9]{1,15}")) {
            throw new ProtocolException("the response lacks the object's time, ETag or size");
        }
        return new ListedKeyVersion(
                key,
                id,
                false,
                true,
                Preconditions.unquote(etag),
                Long.parseLong(length),
                modifiedMs);
    }

    public S3Request request(String method, String key) {
        return S3Request.of(method, name, key);
    }

    public S3Request request(String method, ListedKeyVersion version) {
        return request(method, version.key()).with("versionId", version.id());
    }

    /** Returns a subresource, or null if it is not set or the store does not have the feature. */
    public byte @Nullable [] subresource(S3Request of, String subresource) throws IOException {
        try {
            byte[] document = client.read(of.with(subresource, ""));
            // SeaweedFS responds to a subresource that it does not know with a listing.
            boolean isListing =
                    new String(document, StandardCharsets.UTF_8)
                            .stripTrailing()
                            .endsWith("</ListBucketResult>");
            return document.length == 0 || isListing ? null : document;
        } catch (RejectedRequestException e) {
            if (e.status() == 404
                    || e.status() == 501
                    || e.code().equals("NoSuchObjectLockConfiguration")) {
                return null;
            }
            throw e;
        }
    }

    /** Returns a subresource as XML. One that is not set has no children. */
    public XmlElement xml(S3Request of, String subresource) throws IOException {
        byte[] document = subresource(of, subresource);
        return document == null ? new XmlElement("", "", List.of()) : RawS3Client.parse(document);
    }

    /** Returns the headers of a key's current version, or null if it has none. */
    public @Nullable Headers head(String key) throws IOException {
        try {
            return client.call(request("HEAD", key));
        } catch (RejectedRequestException e) {
            if (e.status() == 404) {
                return null;
            }
            throw e;
        }
    }

    /** Aborts a multipart upload, if it exists. */
    public void abort(String key, String uploadId) throws IOException {
        try {
            var _ = client.call(request("DELETE", key).with("uploadId", uploadId));
        } catch (RejectedRequestException e) {
            if (e.status() != 404) {
                throw e;
            }
        }
    }

    public ListingPage page(String prefix, Map<String, String> position, int countMax)
            throws IOException {
        S3Request request =
                new S3Request("GET", name, "", position, Map.of())
                        .with("prefix", prefix)
                        .with("encoding-type", "url")
                        .with("max-keys", Integer.toString(countMax));
        try {
            ListingPage page =
                    ListingPage.parse(
                            client.readXml(
                                    versioned
                                            ? request.with("versions", "")
                                            : request.with("list-type", "2")));
            if (!page.next().isEmpty() && position.entrySet().containsAll(page.next().entrySet())) {
                throw new ProtocolException("the listing does not advance beyond " + position);
            }
            return page;
        } catch (IllegalArgumentException | S3Exception e) {
            throw new ProtocolException(e.getMessage());
        }
    }

    /** Returns a key's versions as they are listed. */
    public List<ListedKeyVersion> versionsOf(String key) throws IOException {
        List<ListedKeyVersion> found = new ArrayList<>();
        // Longer keys follow, so the first page is small.
        ListingPage page = page(key, Map.of(), 20);
        while (true) {
            page.versions().stream().filter(one -> one.key().equals(key)).forEach(found::add);
            if (found.size() > VERSIONS_MAX) {
                throw new ProtocolException("the key has more than " + VERSIONS_MAX + " versions");
            }
            if (page.next().isEmpty()
                    || !(page.versions().isEmpty() || page.splitKey().equals(key))) {
                return found;
            }
            page = page(key, page.next(), PAGE_VERSIONS);
        }
    }

    /**
     * Returns the versions of some keys in a sorted store, by listing their range. A key that is
     * absent from the result must be looked up by itself.
     */
    public Map<String, List<ListedKeyVersion>> prefetch(Set<String> keys) throws IOException {
        NavigableMap<String, List<ListedKeyVersion>> found = new TreeMap<>(Listing::compareUtf8);
        keys.forEach(key -> found.put(key, new ArrayList<>()));
        if (found.size() < 2) {
            return Map.of();
        }
        Map<String, String> position = Map.of("key-marker", found.pollFirstEntry().getKey());
        for (int listed = PAGE_VERSIONS; ; listed += PAGE_VERSIONS) {
            ListingPage page = page("", position, PAGE_VERSIONS);
            for (ListedKeyVersion version : page.versions()) {
                List<ListedKeyVersion> ofKey = found.get(version.key());
                if (ofKey != null) {
                    ofKey.add(version);
                }
            }
            position = page.next();
            if (position.isEmpty()) {
                return Collections.unmodifiableMap(found);
            }
            if (listed >= VERSIONS_MAX
                    || Listing.compareUtf8(page.splitKey(), found.lastKey()) > 0) {
                return Collections.unmodifiableMap(found.headMap(page.splitKey(), false));
            }
        }
    }
}
