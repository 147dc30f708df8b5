package io.cyxcloud.jobs.inventory;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.function.Function;
import java.util.zip.GZIPOutputStream;

/** Streams a gzip file with one line per item. */
final class GzipLines<T> extends GeneratedFile {
    private final Iterator<T> items;
    private final Function<T, String> line;
    private final GZIPOutputStream gzip;

    private GzipLines(Iterator<T> items, Function<T, String> line, ByteArrayOutputStream output)
            throws IOException {
        super(output);
        this.items = items;
        this.line = line;
        this.gzip = new GZIPOutputStream(output);
    }

    /**
     * Creates the file.
     *
     * @param line formats an item, including the line terminator
     */
    static <T> GzipLines<T> of(Iterator<T> items, Function<T, String> line) throws IOException {
        return new GzipLines<>(items, line, new ByteArrayOutputStream());
    }

    @Override
    boolean generateMore() throws IOException {
        if (!items.hasNext()) {
            gzip.close();
            return false;
        }
        gzip.write(line.apply(items.next()).getBytes(StandardCharsets.UTF_8));
        return true;
    }
}
