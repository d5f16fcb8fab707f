-- Messages that were sent in global transactions and have not been published yet. A row is written in its branch, so it
-- is visible only after the commit. A row that cannot be prepared is visible earlier, and names its branch in held_by.
-- Times are in UTC.
create table if not exists concordat_outbox (
    id          bigint       not null auto_increment primary key,
    participant varchar(255) not null,
    channel     varchar(255) not null,
    message_id  varchar(100) not null,
    destination varchar(255) not null,
    message_key varchar(255),
    lane        bigint       not null,
    held_by     varchar(160),
    held_millis bigint       not null,
    size        integer      not null,
    metadata    longtext     not null,
    payload     longblob,
    created_at  datetime(6)  not null default (utc_timestamp(6)),
    attempts    integer      not null default 0,
    retry_at    datetime(6),
    last_error  text,
    index concordat_outbox_retry (retry_at, lane),
    unique index concordat_outbox_held_by (held_by, message_id)
) engine = InnoDB default character set utf8mb4 collate utf8mb4_bin
