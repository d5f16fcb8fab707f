-- Messages that were sent in global transactions and have not been published yet. A row is written in its branch, so it
-- is visible only after the commit. A row that cannot be prepared is visible earlier, and names its branch in held_by.
create table if not exists concordat_outbox (
    id          bigint generated always as identity primary key,
    participant text        not null,
    channel     text        not null,
    message_id  text        not null,
    destination text        not null,
    message_key text,
    lane        bigint      not null,
    held_by     text,
    held_millis bigint      not null,
    size        integer     not null,
    metadata    text        not null,
    payload     bytea,
    created_at  timestamptz not null default clock_timestamp(),
    attempts    integer     not null default 0,
    retry_at    timestamptz,
    last_error  text
);

-- Without it, a backlog that is newer than the statistics is scanned and sorted for each batch.
create index if not exists concordat_outbox_queue on concordat_outbox (participant, channel, id) where held_by is null;
create index if not exists concordat_outbox_retry on concordat_outbox (retry_at, lane) where retry_at is not null;
create unique index if not exists concordat_outbox_held_by on concordat_outbox (held_by, message_id) where held_by is not null;
