package io.cyxcloud.s3.auth.core;

import org.jspecify.annotations.Nullable;

/**
 * How a request was signed, as policies see it.
 *
 * @param signedAtMs the signing time that the signature covers, in Unix ms; null for a Version 2
 *     URL or form, which is limited only by its expiry
 */
public record SigningMethod(Version version, Location location, @Nullable Long signedAtMs) {
    /** The signature algorithm. */
    public enum Version {
        V2("AWS"),
        V4(SigV4.ALGORITHM);

        private final String text;

        Version(String text) {
            this.text = text;
        }

        /** Returns the value of the condition key {@code s3:signatureversion}. */
        public String text() {
            return text;
        }
    }

    /** The part of the request that carries the signature. */
    public enum Location {
        HEADER("REST-HEADER"),
        QUERY("REST-QUERY-STRING"),
        FORM("POST");

        private final String text;

        Location(String text) {
            this.text = text;
        }

        /** Returns the value of the condition key {@code s3:authType}. */
        public String text() {
            return text;
        }
    }
}
