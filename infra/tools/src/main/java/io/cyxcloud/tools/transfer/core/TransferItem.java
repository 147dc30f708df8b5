package io.cyxcloud.tools.transfer.core;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A file or an object in a listing.
 *
 * @param name the slash-separated path relative to the listed location
 * @param modifiedMs the modification time, in Unix ms
 * @param etag empty for a file
 */
public record TransferItem(String name, long sizeBytes, long modifiedMs, String etag) {
    /** Ends the name of a file that could not be decoded. No real file name contains it. */
    public static final String UNDECODABLE = "\0";

    /** Returns the name for a message. */
    public String label() {
        return name.replace(UNDECODABLE, "");
    }

    /** Returns the names of the directories above this item, the outermost first. */
    public List<String> parents() {
        return IntStream.range(0, name.length())
                .filter(at -> name.charAt(at) == '/')
                .mapToObj(at -> name.substring(0, at))
                .toList();
    }
}
