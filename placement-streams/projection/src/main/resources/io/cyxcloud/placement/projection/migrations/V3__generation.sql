alter table projection_positions add column generation bigint not null default 0;
comment on column projection_positions.generation is 'Generation of the log; rises with each recovery';
