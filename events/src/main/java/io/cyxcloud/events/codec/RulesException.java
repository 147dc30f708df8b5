package io.cyxcloud.events.codec;

/** Thrown for a rules version that this software lacks, or that is not finalized yet. */
public final class RulesException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public RulesException(String message) {
        super(message);
    }
}
