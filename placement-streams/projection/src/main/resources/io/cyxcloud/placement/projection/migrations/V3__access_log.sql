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
    cut_off boolean,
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
comment on table access_log is 'requests to gateways, of as many days as projection.accessLogKept says; texts are empty where there is nothing to say';
comment on column access_log.operation is 'put_object, get_object and so on; empty when a request was refused before that was known';
comment on column access_log.cut_off is 'the client has not got all of the answer';
comment on column access_log.requester is 'owner_id of who signed it';
