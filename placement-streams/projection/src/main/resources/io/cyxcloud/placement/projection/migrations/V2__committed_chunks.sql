-- Rows that were projected earlier have null in the new columns until `cyxcloud projection --reset`.

alter table objects add column principal text, add column source_address text, add column request_id text;
comment on column objects.principal is 'Who wrote the version: an ARN, anonymous, operator:USER or system:TASK';
comment on column objects.request_id is 'The request that wrote the version, as in access_log; empty for system tasks';

create or replace view current_objects as
    select o.* from objects o
    where not o.delete_marker
      and not exists (
          select from objects newer where newer.object_id = o.object_id and newer.sequence > o.sequence);

alter table upload_parts add column streams uuid[];
comment on column upload_parts.streams is 'The streams that hold the data';

-- A chunk is placed before its object is committed, and that of a failed upload stays until its lease ends.
-- Indexes from 262144 belong to a re-encoding, which adds chunks to a committed stream and can fail too.
create view committed_chunks as
    select c.* from chunks c
    where c.health <> 'released'
      and not (c.health = 'writing' and c.chunk_index >= 262144)
      and c.stream_id in (select unnest(streams) from objects union all select unnest(streams) from upload_parts);
comment on view committed_chunks is 'The chunks of object versions and of uploaded parts';
comment on table chunks is 'All chunks, including those of running and failed uploads; see committed_chunks';
