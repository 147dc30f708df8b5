package io.cyxcloud.admin.share;

import io.cyxcloud.admin.api.Endpoint;
import org.jspecify.annotations.Nullable;

/** The endpoint that creates share links. */
public final class ShareApi {
    /**
     * An object to share.
     *
     * @param versionId null for the version that is current when the link is used
     * @param seconds how long the link works, up to a week
     */
    public record ShareRequest(
            String bucket, String key, @Nullable String versionId, long seconds) {}

    /**
     * A presigned URL.
     *
     * @param expiresMs Unix ms; earlier than requested if the caller's temporary key expires first
     */
    public record ShareLink(String url, long expiresMs) {}

    public static final Endpoint<ShareRequest, ShareLink> CREATE =
            Endpoint.post(
                            "createShareLink",
                            "/share-links",
                            "admin:CreateShareLink",
                            ShareRequest.class,
                            ShareLink.class,
                            "Create a URL that downloads an object with the caller's permissions at the time of use.")
                    .with(Endpoint.Access.OWN);

    private ShareApi() {}
}
