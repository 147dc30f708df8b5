package io.cyxcloud.s3.inventory.core;

import io.cyxcloud.s3.protocol.core.S3Error;

/** The format of an inventory report's data files. */
public enum FileFormat {
    CSV("CSV", ".csv.gz", "application/gzip"),

    /** An extension to S3: typed columns, with the schema in each file. */
    AVRO("Avro", ".avro", "application/avro");

    private final String text;
    private final String extension;
    private final String contentType;

    FileFormat(String text, String extension, String contentType) {
        this.text = text;
        this.extension = extension;
        this.contentType = contentType;
    }

    static FileFormat parse(String text) {
        return switch (text) {
            case "CSV" -> CSV;
            case "Avro" -> AVRO;
            case "ORC", "Parquet" ->
                    throw S3Error.NOT_IMPLEMENTED.failure(
                            "Only the CSV and Avro inventory formats are supported.");
            default -> throw S3Error.MALFORMED_XML.failure();
        };
    }

    /** Returns the name used in configurations and manifests. */
    String text() {
        return text;
    }

    String extension() {
        return extension;
    }

    public String contentType() {
        return contentType;
    }
}
