package io.cyxcloud.s3.handlers;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;

/**
 * Streams a gzip file with one line per item.
 */
final class GzipLines<T> extends MadeFile {
    private final Iterator<T> things;
    private final Function<T, String> line;
    private final GZIPOutputStream gzip;

    private GzipLines(Iterator<T> things, Function<T, String> line, ByteArrayOutputStream made)
            throws IOException {
        super(made);
        this.things = things;
        this.line = line;
        this.gzip = new GZIPOutputStream(made);
    }

    /**
 * Creates the file.
 * @param line formats an item, including the line terminator
 */
    static <T> GzipLines<T> of(Iterator<T> things, Function<T, String> line) throws IOException {
        return new GzipLines<>(things, line, new ByteArrayOutputStream());
    }

    @Override
    boolean makeMore() throws IOException {
        if (!things.hasNext()) {
            gzip.close();
            return false;
        }
        gzip.write(line.apply(things.next()).getBytes(StandardCharsets.UTF_8));
        return true;
    }
}
