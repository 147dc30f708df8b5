package io.cyxcloud.placement.restore.core;

import io.cyxcloud.placement.api.query.ListedObject;
import org.jspecify.annotations.Nullable;

/**
 * A key whose entries differ between two listings. A side is null if the key had no object. With
 * both, the object was written in between, but a listing does not show whether its content differs.
 */
public record KeyChange(String key, @Nullable ListedObject before, @Nullable ListedObject after) {}
