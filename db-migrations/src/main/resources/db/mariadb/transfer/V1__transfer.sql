-- The tables of db/transfer, for MariaDB.
create table transfer (
    transaction_id char(26)    primary key,
    debited        text        not null,
    credited       text        not null,
    amount_cents   bigint      not null check (amount_cents > 0),
    fee_cents      bigint      not null default 0,
    announced      boolean     not null default false,
    recorded_at    datetime(6) not null default current_timestamp(6)
) engine = InnoDB collate = ascii_bin;

-- The default collation would equate keys that differ in case or in trailing spaces.
create table idempotency_key (
    `key`        varchar(255) primary key,
    request      longtext     not null,
    attempt      integer      not null,
    leased_until datetime(6)  not null,
    status       integer,
    body         longtext,
    check ((status is null) = (body is null))
) engine = InnoDB collate = utf8mb4_nopad_bin;

create table notification (
    transaction_id char(26) primary key
) engine = InnoDB collate = ascii_bin;
