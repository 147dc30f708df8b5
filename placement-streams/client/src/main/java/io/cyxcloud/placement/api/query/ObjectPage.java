package io.cyxcloud.placement.api.query;

import java.util.List;

/**
 * One page of an object listing.
 *
 * @param entries the objects, sorted by the UTF-8 bytes of their keys
 * @param commonPrefixes the common prefixes, sorted by their UTF-8 bytes
 * @param truncated whether more results follow
 * @param nextStartAfter exclusive start of the next page: the last key or common prefix of this
 *     page, or a later key if no results lie between them, since a partition may end a page before
 *     it is full
 */
public record ObjectPage(
        List<ListedObject> entries,
        List<String> commonPrefixes,
        boolean truncated,
        String nextStartAfter) {
    public static final ObjectPage EMPTY = new ObjectPage(List.of(), List.of(), false, "");

    public ObjectPage {
        entries = List.copyOf(entries);
        commonPrefixes = List.copyOf(commonPrefixes);
    }
}
