package io.cyxcloud.jobs.copy;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The states in which a source and its copy had the same content.
 *
 * @param etags of the sides that are objects, the source's first
 * @param file of the side that is a file; null between buckets
 */
public record ContentMatch(List<String> etags, @Nullable FileStamp file) {
    public ContentMatch {
        etags = List.copyOf(etags);
    }
}
