alter table objects add column annotation_bytes bigint;
comment on column objects.annotation_bytes is 'Size of the annotations of the version; null if it never had any';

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
