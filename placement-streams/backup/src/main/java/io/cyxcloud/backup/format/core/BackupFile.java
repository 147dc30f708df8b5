package io.cyxcloud.backup.format.core;

/**
 * A data file of a checkpoint.
 *
 * @param name the name below the log's directory
 * @param blake3 the BLAKE3 of the content, in hex
 * @param entryCount the number of rows or records
 */
public record BackupFile(String name, String blake3, long sizeBytes, long entryCount) {}
