-- Relational projection of the event log. All rows are derived from the log; `cyxcloud projection --reset` rebuilds them.

-- The consumed offset of each partition, committed in the same transaction as the derived rows.
create table projection_positions (
    topic text not null,
    topic_id text not null,
    log_partition integer not null,
    next_offset bigint not null,
    last_record_at timestamptz,
    primary key (topic, log_partition)
);
comment on table projection_positions is 'The consumed offset of each log partition';
comment on column projection_positions.topic_id is 'Kafka topic id; changes when the topic is recreated';
comment on column projection_positions.last_record_at is 'Timestamp of the last applied record';

create table disks (
    disk text primary key,
    datacenter text,
    rack text,
    address text,
    health text,
    admin_state text,
    capacity_bytes bigint,
    used_bytes bigint,
    live_bytes bigint,
    software text,
    last_heartbeat_at timestamptz
);
comment on column disks.health is 'healthy, degraded, suspected, failed, draining, offline, maintenance';
comment on column disks.admin_state is 'Set by an operator: drain, offline, maintenance, removed';
comment on column disks.live_bytes is 'The part of used_bytes that belongs to undeleted shards';

create table disk_events (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    disk text,
    event text,
    reason text,
    primary key (log_partition, log_offset)
);

create table users (
    owner_id text primary key,
    name text,
    created_at timestamptz,
    deleted_at timestamptz
);

create table buckets (
    bucket_id uuid primary key,
    name text,
    owner_id text,
    location text,
    versioning text,
    object_lock boolean,
    created_at timestamptz,
    deleted_at timestamptz
);
comment on table buckets is 'Includes deleted buckets, so a name may occur several times';

create table objects (
    object_id uuid,
    sequence bigint,
    bucket_id uuid not null,
    key text collate "C" not null,
    version_id text not null,
    delete_marker boolean not null,
    size_bytes bigint not null,
    etag text,
    modified_at timestamptz,
    storage_class text,
    content_type text,
    owner_id text,
    user_metadata jsonb,
    tags jsonb,
    retained_until timestamptz,
    event_hold boolean,
    legal_hold boolean,
    streams uuid[],
    annotation_bytes bigint,
    primary key (object_id, sequence)
);
create index objects_by_key on objects (bucket_id, key);
comment on table objects is 'All object versions and delete markers';
comment on column objects.object_id is 'Derived from bucket and key; the same for all versions';
comment on column objects.sequence is 'Orders the versions of a key; the highest is the newest';
comment on column objects.version_id is 'The S3 version id';
comment on column objects.owner_id is 'Null if the bucket owner owns the object';
comment on column objects.event_hold is 'While true, the retention does not end and retained_until is a lower bound';
comment on column objects.streams is 'The streams that hold the data; empty for small objects, which are stored in the log';
comment on column objects.annotation_bytes is 'Size of the annotations of the version; null if it never had any';

create view current_objects as
    select o.* from objects o
    where not o.delete_marker
      and not exists (
          select from objects newer where newer.object_id = o.object_id and newer.sequence > o.sequence);
comment on view current_objects is 'The newest version of each key, unless it is a delete marker';

create table uploads (
    upload_id uuid primary key,
    bucket_id uuid,
    key text collate "C",
    storage_class text,
    started_at timestamptz
);
comment on table uploads is 'Multipart uploads that are neither completed nor aborted';

create table upload_parts (
    upload_id uuid,
    part_number integer,
    size_bytes bigint,
    modified_at timestamptz,
    primary key (upload_id, part_number)
);

create table shared_sizes (
    bucket_id uuid,
    log_partition integer,
    object_count bigint,
    size_bytes bigint,
    primary key (bucket_id, log_partition)
);
comment on table shared_sizes is 'The objects that a fork inherits, and the deleted versions that snapshots keep';

create view bucket_sizes as
    select b.bucket_id, b.name, b.owner_id,
           coalesce(sum(s.object_count), 0)::bigint as object_count,
           coalesce(sum(s.size_bytes), 0)::bigint as size_bytes
    from buckets b
    left join (
        select bucket_id, 1 as object_count, size_bytes + coalesce(annotation_bytes, 0) as size_bytes
        from objects where not delete_marker
        union all
        select u.bucket_id, 0, p.size_bytes from uploads u join upload_parts p using (upload_id)
        union all
        select bucket_id, object_count, size_bytes from shared_sizes
    ) s using (bucket_id)
    where b.deleted_at is null
    group by b.bucket_id, b.name, b.owner_id;
comment on view bucket_sizes is 'What quotas and usage statements count for each bucket';

create table chunks (
    stream_id uuid,
    chunk_index integer,
    storage_class text,
    data_shards integer,
    parity_shards integer,
    size_bytes bigint,
    shard_size_bytes bigint,
    placed_at timestamptz,
    health text,
    shards_available integer,
    shards_missing integer,
    shards_draining integer,
    health_at timestamptz,
    primary key (stream_id, chunk_index)
);
comment on column chunks.size_bytes is 'Encrypted size before erasure coding';
comment on column chunks.health is 'null until the write quorum; writing, complete, degraded, lost, below quorum, released';
comment on column chunks.shards_available is 'Null if all shards are available';
comment on column chunks.health_at is 'When health last changed';

create table shards (
    stream_id uuid,
    chunk_index integer,
    shard_index integer,
    disk text collate "C",
    size_bytes bigint,
    stored_at timestamptz,
    primary key (stream_id, chunk_index, shard_index, disk)
);
comment on table shards is 'Acknowledged shard copies that were not reported lost or deleted; includes those on failed disks';

create table shard_losses (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    stream_id uuid,
    chunk_index integer,
    shard_index integer,
    disk text,
    event text,
    reporter text,
    reason text,
    primary key (log_partition, log_offset)
);
comment on column shard_losses.event is 'missing, corrupt';

create table shard_moves (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    stream_id uuid,
    chunk_index integer,
    shard_index integer,
    from_disk text,
    to_disk text,
    event text,
    reason text,
    primary key (log_partition, log_offset)
);
comment on column shard_moves.event is 'redirected: a write failed over to another disk; requested: a move for rebalancing';

create table repair_commands (
    log_partition integer,
    log_offset bigint,
    shard_index integer,
    at timestamptz,
    stream_id uuid,
    chunk_index integer,
    to_disk text,
    attempt integer,
    reason text,
    primary key (log_partition, log_offset, shard_index)
);
create index repair_commands_by_shard on repair_commands (stream_id, chunk_index, shard_index);

create table repairs (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    stream_id uuid,
    chunk_index integer,
    shard_index integer,
    outcome text,
    from_disk text,
    to_disk text,
    attempt integer,
    shards_read integer,
    reason text,
    primary key (log_partition, log_offset)
);
comment on table repairs is 'Outcomes of commands to rebuild or copy a shard';
comment on column repairs.outcome is 'done, failed, cancelled';

create table usage_lines (
    statement uuid,
    kind text,
    account text collate "C",
    day text,
    byte_hours bigint,
    requests bigint,
    egress_bytes bigint,
    primary key (statement, kind, account)
);
comment on table usage_lines is 'All statement lines, including those of unfinished statements; query the usage view instead';

create table usage_closings (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    day text,
    statement uuid,
    primary key (log_partition, log_offset)
);

create view usage as
select l.day::date as day, l.kind, l.account, l.byte_hours, l.requests, l.egress_bytes
from usage_lines l
join (
    select distinct on (day) day, statement from usage_closings order by day, log_offset
) closed using (day, statement);
comment on view usage is 'Usage of tenants (by owner_id) and disks on closed days';

create table access_log (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    request_id text,
    operation text,
    bucket text,
    key text,
    status integer,
    error_code text,
    response_incomplete boolean,
    duration_us bigint,
    bytes_in bigint,
    bytes_out bigint,
    requester text,
    access_key text,
    source_address text,
    user_agent text,
    primary key (log_partition, log_offset)
);
create index access_log_by_time on access_log using brin (at);
comment on table access_log is 'Gateway requests, retained for projection.accessLogRetention; absent text values are empty';
comment on column access_log.operation is 'Such as put_object; empty if the request was rejected before it was routed';
comment on column access_log.response_incomplete is 'Whether the client received only part of the response';
comment on column access_log.requester is 'owner_id of the signer';
