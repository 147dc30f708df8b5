package io.cyxcloud.admin.api;

/** A request or response without fields. */
public record None() {
    public static final None VALUE = new None();
}
