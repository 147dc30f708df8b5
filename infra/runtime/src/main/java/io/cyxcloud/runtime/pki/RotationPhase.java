package io.cyxcloud.runtime.pki;

import io.cyxcloud.events.tls.Pem;
import java.util.Locale;

/**
 * A step in replacing a certificate authority. Its files show which one came last:
 *
 * <pre>
 * after    ca.crt (all are trusted)   ca.key (the first signs)
 * TRUST    old, new                   old, new
 * REISSUE  old, new                   new
 * RETIRE   new                        new
 * </pre>
 */
public enum RotationPhase {
    TRUST,
    REISSUE,
    /** Also the state of an authority that has never been replaced. */
    RETIRE,
    /** Undoes {@link #TRUST}. */
    CANCEL;

    /** Returns the last phase, from the text of {@code ca.crt} and {@code ca.key}. */
    public static RotationPhase of(String certificates, String keys) {
        if (Pem.blocks(certificates).size() == 1) {
            return RETIRE;
        }
        return Pem.blocks(keys).size() == 1 ? REISSUE : TRUST;
    }

    public RotationPhase next() {
        return switch (this) {
            case TRUST -> REISSUE;
            case REISSUE -> RETIRE;
            case RETIRE, CANCEL -> TRUST;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
