package io.cyxcloud.s3.inventory.core;

import java.util.List;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.jspecify.annotations.Nullable;

/**
 * Converts inventory entries to Avro records. The columns match the CSV format; empty values become
 * null.
 */
public final class AvroRows {
    private static final Set<String> LONG_COLUMNS = Set.of("Size", "ObjectLockEventHoldDuration");
    private static final Set<String> BOOLEAN_COLUMNS =
            Set.of("IsLatest", "IsDeleteMarker", "IsMultipartUploaded");

    private final Inventory inventory;
    private final Schema schema;

    public AvroRows(Inventory inventory) {
        this.inventory = inventory;
        SchemaBuilder.FieldAssembler<Schema> fields =
                SchemaBuilder.record("Row").namespace("io.cyxcloud.inventory").fields();
        for (String column : inventory.columns()) {
            fields =
                    LONG_COLUMNS.contains(column)
                            ? fields.optionalLong(column)
                            : BOOLEAN_COLUMNS.contains(column)
                                    ? fields.optionalBoolean(column)
                                    : fields.optionalString(column);
        }
        this.schema = fields.endRecord();
    }

    public Schema schema() {
        return schema;
    }

    public GenericRecord row(InventoryEntry entry) {
        List<String> values = inventory.values(entry);
        GenericRecord row = new GenericData.Record(schema);
        for (Schema.Field field : schema.getFields()) {
            row.put(field.pos(), typed(field.name(), values.get(field.pos())));
        }
        return row;
    }

    private static @Nullable Object typed(String column, String value) {
        if (value.isEmpty()) {
            return null;
        }
        if (LONG_COLUMNS.contains(column)) {
            return Long.valueOf(value);
        }
        return BOOLEAN_COLUMNS.contains(column) ? Boolean.valueOf(value) : value;
    }
}
