package io.cyxcloud.events.object;

/** A version has an attribute that a path can neither keep nor safely reset. */
public final class AttributeRejectedException extends IllegalArgumentException {
    AttributeRejectedException(Attribute attribute) {
        super("the version's " + attribute.label() + " cannot be carried over");
    }
}
