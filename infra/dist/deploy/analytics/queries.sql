-- Example queries for the tables that the projection role maintains. \d+ TABLE in psql describes the columns.

-- Storage by bucket, as quotas and usage statements count it.
select s.name as bucket,
       coalesce(u.name, s.owner_id) as owner,
       s.object_count as versions,
       pg_size_pretty(s.size_bytes) as bytes
from bucket_sizes s
left join users u using (owner_id)
order by s.size_bytes desc;

-- Largest top-level prefixes of each bucket.
select b.name as bucket, split_part(o.key, '/', 1) as folder, count(*) as objects, sum(o.size_bytes) as bytes
from current_objects o
join buckets b using (bucket_id)
group by 1, 2
order by bytes desc
limit 20;

-- Writers of the existing versions.
select b.name as bucket, o.principal, o.source_address, count(*) as versions, sum(o.size_bytes) as bytes
from objects o
join buckets b using (bucket_id)
group by 1, 2, 3
order by bytes desc
limit 20;

-- Redundancy: committed chunks by storage class and available shards.
select storage_class,
       health,
       coalesce(shards_available, data_shards + parity_shards) as shards_available,
       count(*) as chunks
from committed_chunks
group by 1, 2, 3
order by 1, 3;

-- Utilization and shard count of each disk. Both include data that is not committed or not yet deleted.
select d.datacenter, d.rack, d.disk, d.health,
       round(100.0 * d.live_bytes / nullif(d.capacity_bytes, 0), 1) as percent_used,
       (select count(*) from shards s where s.disk = d.disk) as shards
from disks d
order by 1, 2, 3;

-- Object locations, one row per shard.
select b.name as bucket, o.key, s.stream_id, s.chunk_index, s.shard_index, s.disk, d.datacenter
from current_objects o
join buckets b using (bucket_id)
join lateral unnest(o.streams) as of_object (stream_id) on true
join committed_chunks c on c.stream_id = of_object.stream_id
join shards s on s.stream_id = c.stream_id and s.chunk_index = c.chunk_index
left join disks d on d.disk = s.disk
where o.key like '%'
order by 1, 2, 3, 4, 5
limit 100;

-- Datacenters whose loss would leave committed chunks with too few shards to be read.
select lost.datacenter, count(*) as chunks_lost_with_it
from (select distinct datacenter from disks) lost
cross join committed_chunks c
where (select count(distinct s.shard_index)
       from shards s
       join disks d on d.disk = s.disk
       where s.stream_id = c.stream_id
         and s.chunk_index = c.chunk_index
         and d.datacenter <> lost.datacenter
         and d.health not in ('failed', 'offline')) < c.data_shards
group by 1;

-- Repairs by day: count, and average time from request to outcome.
select date_trunc('day', r.at) as day,
       r.outcome,
       count(*) as shards,
       avg(r.at - o.at) as took
from repairs r
left join lateral (
    select max(at) as at
    from repair_commands o
    where o.stream_id = r.stream_id
      and o.chunk_index = r.chunk_index
      and o.shard_index = r.shard_index
      and o.at <= r.at) o on true
group by 1, 2
order by 1, 2;

-- Shard losses by disk.
select disk, event, count(*) as shards, max(at) as last
from shard_losses
group by 1, 2
order by 3 desc;

-- Incomplete multipart uploads older than a day, with the size of their parts.
select b.name as bucket, u.key, u.started_at, count(p.part_number) as parts, coalesce(sum(p.size_bytes), 0) as bytes
from uploads u
join buckets b using (bucket_id)
left join upload_parts p using (upload_id)
where u.started_at < now() - interval '1 day'
group by 1, 2, 3
order by bytes desc;

-- Recent disk events.
select at, disk, event, reason
from disk_events
order by at desc
limit 50;

-- Monthly tenant usage, for closed days only.
select date_trunc('month', day) as month,
       coalesce(u.name, account) as tenant,
       sum(byte_hours) as byte_hours,
       sum(requests) as requests,
       sum(egress_bytes) as egress_bytes
from usage
left join users u on u.owner_id = account
where kind = 'tenant'
group by 1, 2
order by 1 desc, 3 desc;

-- Requests in the last hour: counts, errors and latency.
select bucket,
       operation,
       count(*) as requests,
       count(*) filter (where status >= 400) as refused,
       count(*) filter (where status >= 500) as failed,
       round((percentile_cont(0.99) within group (order by duration_us) / 1000)::numeric, 1) as p99_ms,
       pg_size_pretty(sum(bytes_in + bytes_out)) as bytes
from access_log
where at > now() - interval '1 hour'
group by 1, 2
order by 3 desc
limit 50;
