package io.cyxcloud.placement.projection.core;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** The tables that the migrations create. The migration scripts document each column. */
public final class Tables {
    /** The log position of the source record, in tables with one row per record. */
    static final Column<Integer> LOG_PARTITION = Column.integer("log_partition");

    static final Column<Long> LOG_OFFSET = Column.bigint("log_offset");
    static final Column<Long> AT = Column.time("at");
    static final Column<String> REASON = Column.text("reason");

    static final Column<String> DISK = Column.text("disk");
    static final Column<String> DATACENTER = Column.text("datacenter");
    static final Column<String> RACK = Column.text("rack");
    static final Column<String> ADDRESS = Column.text("address");
    static final Column<String> HEALTH = Column.text("health");
    static final Column<String> ADMIN_STATE = Column.text("admin_state");
    static final Column<Long> CAPACITY_BYTES = Column.bigint("capacity_bytes");
    static final Column<Long> USED_BYTES = Column.bigint("used_bytes");
    static final Column<Long> LIVE_BYTES = Column.bigint("live_bytes");
    static final Column<String> SOFTWARE = Column.text("software");
    static final Column<Long> LAST_HEARTBEAT_AT = Column.time("last_heartbeat_at");
    static final Column<String> EVENT = Column.text("event");

    static final Column<String> OWNER_ID = Column.text("owner_id");
    static final Column<String> NAME = Column.text("name");
    static final Column<Long> CREATED_AT = Column.time("created_at");
    static final Column<Long> DELETED_AT = Column.time("deleted_at");
    static final Column<UUID> BUCKET_ID = Column.uuid("bucket_id");
    static final Column<String> LOCATION = Column.text("location");
    static final Column<String> VERSIONING = Column.text("versioning");
    static final Column<Boolean> OBJECT_LOCK = Column.bool("object_lock");

    static final Column<UUID> OBJECT_ID = Column.uuid("object_id");
    static final Column<Long> SEQUENCE = Column.bigint("sequence");
    static final Column<String> KEY = Column.text("key");
    static final Column<String> VERSION_ID = Column.text("version_id");
    static final Column<Boolean> DELETE_MARKER = Column.bool("delete_marker");
    static final Column<Long> SIZE_BYTES = Column.bigint("size_bytes");
    static final Column<String> ETAG = Column.text("etag");
    static final Column<Long> MODIFIED_AT = Column.time("modified_at");
    static final Column<String> STORAGE_CLASS = Column.text("storage_class");
    static final Column<String> CONTENT_TYPE = Column.text("content_type");
    static final Column<Map<String, String>> USER_METADATA = Column.pairs("user_metadata");
    static final Column<Map<String, String>> TAGS = Column.pairs("tags");
    static final Column<Long> RETAINED_UNTIL = Column.time("retained_until");
    static final Column<Boolean> EVENT_HOLD = Column.bool("event_hold");
    static final Column<Boolean> LEGAL_HOLD = Column.bool("legal_hold");
    static final Column<List<UUID>> STREAMS = Column.uuids("streams");
    static final Column<String> PRINCIPAL = Column.text("principal");
    static final Column<Long> ANNOTATION_BYTES = Column.bigint("annotation_bytes");
    static final Column<Long> OBJECT_COUNT = Column.bigint("object_count");

    static final Column<UUID> UPLOAD_ID = Column.uuid("upload_id");
    static final Column<Long> STARTED_AT = Column.time("started_at");
    static final Column<Integer> PART_NUMBER = Column.integer("part_number");

    static final Column<UUID> STREAM_ID = Column.uuid("stream_id");
    static final Column<Integer> CHUNK_INDEX = Column.integer("chunk_index");
    static final Column<Integer> SHARD_INDEX = Column.integer("shard_index");
    static final Column<Integer> DATA_SHARDS = Column.integer("data_shards");
    static final Column<Integer> PARITY_SHARDS = Column.integer("parity_shards");
    static final Column<Long> SHARD_SIZE_BYTES = Column.bigint("shard_size_bytes");
    static final Column<Long> PLACED_AT = Column.time("placed_at");
    static final Column<Integer> SHARDS_AVAILABLE = Column.integer("shards_available");
    static final Column<Integer> SHARDS_MISSING = Column.integer("shards_missing");
    static final Column<Integer> SHARDS_DRAINING = Column.integer("shards_draining");
    static final Column<Long> HEALTH_AT = Column.time("health_at");
    static final Column<Long> STORED_AT = Column.time("stored_at");

    static final Column<String> REPORTER = Column.text("reporter");
    static final Column<String> FROM_DISK = Column.text("from_disk");
    static final Column<String> TO_DISK = Column.text("to_disk");
    static final Column<Integer> ATTEMPT = Column.integer("attempt");
    static final Column<String> OUTCOME = Column.text("outcome");
    static final Column<Integer> SHARDS_READ = Column.integer("shards_read");

    static final Column<UUID> STATEMENT = Column.uuid("statement");
    static final Column<String> KIND = Column.text("kind");
    static final Column<String> ACCOUNT = Column.text("account");
    static final Column<String> DAY = Column.text("day");
    static final Column<Long> BYTE_HOURS = Column.bigint("byte_hours");
    static final Column<Long> REQUESTS = Column.bigint("requests");
    static final Column<Long> EGRESS_BYTES = Column.bigint("egress_bytes");

    static final Column<String> REQUEST_ID = Column.text("request_id");
    static final Column<String> OPERATION = Column.text("operation");
    static final Column<String> BUCKET = Column.text("bucket");
    static final Column<Integer> STATUS = Column.integer("status");
    static final Column<String> ERROR_CODE = Column.text("error_code");
    static final Column<Boolean> RESPONSE_INCOMPLETE = Column.bool("response_incomplete");
    static final Column<Long> DURATION_US = Column.bigint("duration_us");
    static final Column<Long> BYTES_IN = Column.bigint("bytes_in");
    static final Column<Long> BYTES_OUT = Column.bigint("bytes_out");
    static final Column<String> REQUESTER = Column.text("requester");
    static final Column<String> ACCESS_KEY = Column.text("access_key");
    static final Column<String> SOURCE_ADDRESS = Column.text("source_address");
    static final Column<String> USER_AGENT = Column.text("user_agent");

    public static final Table DISKS =
            table(
                    "disks",
                    List.of(DISK),
                    DATACENTER,
                    RACK,
                    ADDRESS,
                    HEALTH,
                    ADMIN_STATE,
                    CAPACITY_BYTES,
                    USED_BYTES,
                    LIVE_BYTES,
                    SOFTWARE,
                    LAST_HEARTBEAT_AT);
    public static final Table DISK_EVENTS = eventTable("disk_events", DISK, EVENT, REASON);
    public static final Table USERS =
            table("users", List.of(OWNER_ID), NAME, CREATED_AT, DELETED_AT);
    public static final Table BUCKETS =
            table(
                    "buckets",
                    List.of(BUCKET_ID),
                    NAME,
                    OWNER_ID,
                    LOCATION,
                    VERSIONING,
                    OBJECT_LOCK,
                    CREATED_AT,
                    DELETED_AT);
    public static final Table OBJECTS =
            table(
                    "objects",
                    List.of(OBJECT_ID, SEQUENCE),
                    BUCKET_ID,
                    KEY,
                    VERSION_ID,
                    DELETE_MARKER,
                    SIZE_BYTES,
                    ETAG,
                    MODIFIED_AT,
                    STORAGE_CLASS,
                    CONTENT_TYPE,
                    OWNER_ID,
                    USER_METADATA,
                    TAGS,
                    RETAINED_UNTIL,
                    EVENT_HOLD,
                    LEGAL_HOLD,
                    STREAMS,
                    PRINCIPAL,
                    SOURCE_ADDRESS,
                    REQUEST_ID,
                    ANNOTATION_BYTES);
    public static final Table SHARED_SIZES =
            table("shared_sizes", List.of(BUCKET_ID, LOG_PARTITION), OBJECT_COUNT, SIZE_BYTES);
    public static final Table UPLOADS =
            table("uploads", List.of(UPLOAD_ID), BUCKET_ID, KEY, STORAGE_CLASS, STARTED_AT);
    public static final Table UPLOAD_PARTS =
            table(
                    "upload_parts",
                    List.of(UPLOAD_ID, PART_NUMBER),
                    SIZE_BYTES,
                    MODIFIED_AT,
                    STREAMS);
    public static final Table CHUNKS =
            table(
                    "chunks",
                    List.of(STREAM_ID, CHUNK_INDEX),
                    STORAGE_CLASS,
                    DATA_SHARDS,
                    PARITY_SHARDS,
                    SIZE_BYTES,
                    SHARD_SIZE_BYTES,
                    PLACED_AT,
                    HEALTH,
                    SHARDS_AVAILABLE,
                    SHARDS_MISSING,
                    SHARDS_DRAINING,
                    HEALTH_AT);
    public static final Table SHARDS =
            table(
                    "shards",
                    List.of(STREAM_ID, CHUNK_INDEX, SHARD_INDEX, DISK),
                    SIZE_BYTES,
                    STORED_AT);
    public static final Table SHARD_LOSSES =
            eventTable(
                    "shard_losses",
                    STREAM_ID,
                    CHUNK_INDEX,
                    SHARD_INDEX,
                    DISK,
                    EVENT,
                    REPORTER,
                    REASON);
    public static final Table SHARD_MOVES =
            eventTable(
                    "shard_moves",
                    STREAM_ID,
                    CHUNK_INDEX,
                    SHARD_INDEX,
                    FROM_DISK,
                    TO_DISK,
                    EVENT,
                    REASON);
    public static final Table REPAIR_COMMANDS =
            table(
                    "repair_commands",
                    List.of(LOG_PARTITION, LOG_OFFSET, SHARD_INDEX),
                    AT,
                    STREAM_ID,
                    CHUNK_INDEX,
                    TO_DISK,
                    ATTEMPT,
                    REASON);
    public static final Table REPAIRS =
            eventTable(
                    "repairs",
                    STREAM_ID,
                    CHUNK_INDEX,
                    SHARD_INDEX,
                    OUTCOME,
                    FROM_DISK,
                    TO_DISK,
                    ATTEMPT,
                    SHARDS_READ,
                    REASON);

    public static final Table USAGE_LINES =
            table(
                    "usage_lines",
                    List.of(STATEMENT, KIND, ACCOUNT),
                    DAY,
                    BYTE_HOURS,
                    REQUESTS,
                    EGRESS_BYTES);
    public static final Table USAGE_CLOSINGS = eventTable("usage_closings", DAY, STATEMENT);

    public static final Table ACCESS_LOG =
            eventTable(
                    "access_log",
                    REQUEST_ID,
                    OPERATION,
                    BUCKET,
                    KEY,
                    STATUS,
                    ERROR_CODE,
                    RESPONSE_INCOMPLETE,
                    DURATION_US,
                    BYTES_IN,
                    BYTES_OUT,
                    REQUESTER,
                    ACCESS_KEY,
                    SOURCE_ADDRESS,
                    USER_AGENT);

    public static final List<Table> ALL =
            List.of(
                    DISKS,
                    DISK_EVENTS,
                    USERS,
                    BUCKETS,
                    OBJECTS,
                    SHARED_SIZES,
                    UPLOADS,
                    UPLOAD_PARTS,
                    CHUNKS,
                    SHARDS,
                    SHARD_LOSSES,
                    SHARD_MOVES,
                    REPAIR_COMMANDS,
                    REPAIRS,
                    USAGE_LINES,
                    USAGE_CLOSINGS,
                    ACCESS_LOG);

    private Tables() {}

    private static Table table(String name, List<Column<?>> key, Column<?>... others) {
        return new Table(name, key, Stream.concat(key.stream(), Stream.of(others)).toList());
    }

    /** Returns a table with one row per log record. */
    private static Table eventTable(String name, Column<?>... others) {
        return table(
                name,
                List.of(LOG_PARTITION, LOG_OFFSET),
                Stream.concat(Stream.of(AT), Stream.of(others)).toArray(Column<?>[]::new));
    }
}
