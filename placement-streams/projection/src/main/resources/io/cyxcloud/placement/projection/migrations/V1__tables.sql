-- Relational projection of the event log. All rows are derived from the log; `cyxcloud projection reset` rebuilds them.

-- The consumed offset of each partition, committed in the same transaction as the derived rows.
create table projection_positions (
    topic text not null,
    topic_id text not null,
    log_partition integer not null,
    next_offset bigint not null,
    read_until timestamptz,
    primary key (topic, log_partition)
);
comment on table projection_positions is 'how far the log is folded into these tables';
comment on column projection_positions.topic_id is 'of a topic that was made anew, another';
comment on column projection_positions.read_until is 'timestamp of the last record that was folded';

create table nodes (
    node text primary key,
    datacenter text,
    rack text,
    address text,
    health text,
    ordered text,
    capacity_bytes bigint,
    used_bytes bigint,
    kept_bytes bigint,
    software text,
    heard_at timestamptz
);
comment on column nodes.health is 'healthy, degraded, suspected, failed, draining, offline, maintenance';
comment on column nodes.ordered is 'what an operator ordered: drain, offline, maintenance, removed';
comment on column nodes.kept_bytes is 'of used_bytes, those of shards that were not deleted';

create table node_events (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    node text,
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
comment on table buckets is 'deleted ones, too: a name may be there several times';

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
    legal_hold boolean,
    streams uuid[],
    primary key (object_id, sequence)
);
create index objects_by_key on objects (bucket_id, key);
comment on table objects is 'every version that there is, and delete markers';
comment on column objects.object_id is 'of a bucket and a key: the same for all versions';
comment on column objects.sequence is 'orders the versions of a key, the highest is the newest';
comment on column objects.version_id is 'as S3 has it';
comment on column objects.owner_id is 'null: the owner of the bucket';
comment on column objects.streams is 'whose chunks have its bytes; none of small objects, which are in the log';

create view current_objects as
    select o.* from objects o
    where not o.delete_marker
      and not exists (
          select from objects newer where newer.object_id = o.object_id and newer.sequence > o.sequence);
comment on view current_objects is 'what a listing shows: the newest version of each key, if it is no delete marker';

create table uploads (
    upload_id uuid primary key,
    bucket_id uuid,
    key text collate "C",
    storage_class text,
    started_at timestamptz
);
comment on table uploads is 'multipart uploads that are neither completed nor aborted';

create table upload_parts (
    upload_id uuid,
    part_number integer,
    size_bytes bigint,
    modified_at timestamptz,
    primary key (upload_id, part_number)
);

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
    shards_left integer,
    shards_missing integer,
    shards_leaving integer,
    health_at timestamptz,
    primary key (stream_id, chunk_index)
);
comment on column chunks.size_bytes is 'sealed bytes, before they are cut into shards';
comment on column chunks.health is 'null until the write quorum; writing, complete, degraded, lost, below quorum, released';
comment on column chunks.shards_left is 'null when all are';
comment on column chunks.health_at is 'since when health is so';

create table shards (
    stream_id uuid,
    chunk_index integer,
    shard_index integer,
    node text collate "C",
    size_bytes bigint,
    stored_at timestamptz,
    primary key (stream_id, chunk_index, shard_index, node)
);
comment on table shards is 'copies that a node acknowledged and neither lost nor deleted since, as far as the log knows; also those of failed nodes';

create table shard_losses (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    stream_id uuid,
    chunk_index integer,
    shard_index integer,
    node text,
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
    from_node text,
    to_node text,
    event text,
    reason text,
    primary key (log_partition, log_offset)
);
comment on column shard_moves.event is 'redirected: a push failed and went elsewhere; ordered: to balance nodes';

create table repair_orders (
    log_partition integer,
    log_offset bigint,
    shard_index integer,
    at timestamptz,
    stream_id uuid,
    chunk_index integer,
    to_node text,
    attempt integer,
    reason text,
    primary key (log_partition, log_offset, shard_index)
);
create index repair_orders_by_shard on repair_orders (stream_id, chunk_index, shard_index);

create table repairs (
    log_partition integer,
    log_offset bigint,
    at timestamptz,
    stream_id uuid,
    chunk_index integer,
    shard_index integer,
    outcome text,
    from_node text,
    to_node text,
    attempt integer,
    shards_read integer,
    reason text,
    primary key (log_partition, log_offset)
);
comment on table repairs is 'how orders to rebuild or copy a shard ended';
comment on column repairs.outcome is 'done, failed, cancelled';
