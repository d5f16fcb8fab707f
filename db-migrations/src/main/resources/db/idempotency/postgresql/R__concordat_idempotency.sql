-- Idempotency keys. The id is a hash of participant, operation and key. A row without a result is the claim of a call that has
-- not committed. The result is written as a branch of the call's transaction: deleting such a row lets the call commit again.
create table if not exists concordat_idempotency (
    id              varchar(64) not null primary key,
    participant     varchar(63) not null,
    operation       text        not null,
    idempotency_key text        not null,
    arguments_hash  varchar(64) not null,
    transaction_id  varchar(26) not null,
    timeout_ms      bigint      not null,
    result          text,
    created_at      timestamptz not null default now()
);

create index if not exists concordat_idempotency_age on concordat_idempotency (participant, created_at);
