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
comment on table usage_lines is 'statements as they were written, also those that did not come to an end: see usage';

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
) holds using (day, statement);
comment on view usage is 'what tenants (by owner_id) used and nodes did on the days that were closed';
