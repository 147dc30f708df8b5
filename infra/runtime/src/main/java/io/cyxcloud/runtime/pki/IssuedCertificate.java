package io.cyxcloud.runtime.pki;

import io.cyxcloud.shardstore.protocol.PeerIdentity;
import java.math.BigInteger;
import java.time.Instant;

/**
 * A certificate that an authority has issued.
 *
 * @param serial the serial number, unique within the authority
 * @param notAfter the expiry time
 * @param revoked whether the certificate is on the revocation list
 */
public record IssuedCertificate(
        PeerIdentity subject, BigInteger serial, Instant notAfter, boolean revoked) {
    private static final String SEPARATOR = "\t";

    /** Formats a line of the issuance record. The line omits the revocation status. */
    String line() {
        return String.join(SEPARATOR, serial.toString(16), notAfter.toString(), subject.toString());
    }

    /**
     * Parses a line of the issuance record. Throws IllegalArgumentException or
     * DateTimeParseException if it is malformed.
     */
    static IssuedCertificate parse(String line) {
        String[] parts = line.split(SEPARATOR, -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("malformed issuance record: '" + line + "'");
        }
        return new IssuedCertificate(
                PeerIdentity.parse(parts[2]),
                new BigInteger(parts[0], 16),
                Instant.parse(parts[1]),
                false);
    }

    IssuedCertificate withRevoked(boolean now) {
        return new IssuedCertificate(subject, serial, notAfter, now);
    }
}
