create table note (id text not null);

-- Bucket4j and db-scheduler ship no scripts.
create table bucket (id bigint primary key, state bytea);
create table scheduled_tasks (
    task_name text, task_instance text, task_data bytea, version bigint, execution_time timestamptz,
    picked boolean, picked_by text, last_heartbeat timestamptz,
    last_success timestamptz, last_failure timestamptz, consecutive_failures int,
    primary key (task_name, task_instance));
