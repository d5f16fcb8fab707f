-- Idempotency keys. The id is a hash of participant, operation and key. A row without a result is the claim of a call that has
-- not committed. The result is written as a branch of the call's transaction: deleting such a row lets the call commit again.
create table if not exists concordat_idempotency (
    id              varchar(64) not null primary key,
    participant     varchar(63) not null,
    operation       text character set utf8mb4 not null,
    idempotency_key text character set utf8mb4 not null,
    arguments_hash  varchar(64) not null,
    transaction_id  varchar(26) not null,
    timeout_ms      bigint      not null,
    result          mediumtext character set utf8mb4,
    created_at      datetime(6) not null default (utc_timestamp(6)),
    index concordat_idempotency_age (participant, created_at)
) engine = InnoDB character set ascii collate ascii_bin;
