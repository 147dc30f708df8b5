package io.cyxcloud.jobs.inventory;

import io.cyxcloud.s3.inventory.core.AvroRows;
import io.cyxcloud.s3.inventory.core.InventoryEntry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Iterator;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;

/** Streams inventory entries as an Avro object container file. */
final class AvroInventoryFile extends GeneratedFile {
    private final Iterator<InventoryEntry> entries;
    private final AvroRows rows;
    private final DataFileWriter<GenericRecord> writer;

    private AvroInventoryFile(
            Iterator<InventoryEntry> entries, AvroRows rows, ByteArrayOutputStream output)
            throws IOException {
        super(output);
        this.entries = entries;
        this.rows = rows;
        this.writer = new DataFileWriter<>(new GenericDatumWriter<>(rows.schema()));
        writer.setCodec(CodecFactory.deflateCodec(CodecFactory.DEFAULT_DEFLATE_LEVEL));
        writer.create(rows.schema(), output);
    }

    static AvroInventoryFile of(Iterator<InventoryEntry> entries, AvroRows rows)
            throws IOException {
        return new AvroInventoryFile(entries, rows, new ByteArrayOutputStream());
    }

    @Override
    boolean generateMore() throws IOException {
        if (!entries.hasNext()) {
            writer.close();
            return false;
        }
        writer.append(rows.row(entries.next()));
        return true;
    }
}
