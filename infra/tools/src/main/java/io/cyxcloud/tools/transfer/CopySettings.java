package io.cyxcloud.tools.transfer;

import org.jspecify.annotations.Nullable;

/**
 * How a transfer writes objects.
 *
 * @param storageClass null for the endpoint's default
 * @param tags whether a copy of an object gets its tags
 */
public record CopySettings(@Nullable String storageClass, boolean tags) {}
