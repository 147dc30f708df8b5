package io.cyxcloud.events.object;

/** What an {@link AttributePath} does with an {@link Attribute} of its source. */
public enum AttributeRule {
    /** The result has the source's value. */
    KEPT,
    /** The result has the value that a new upload would have. */
    RESET,
    /** A source that has the attribute is not carried at all, and the error names it. */
    REJECTED
}
