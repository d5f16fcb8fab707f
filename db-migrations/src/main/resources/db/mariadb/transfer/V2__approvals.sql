-- The table approval of db/transfer, for MariaDB.
create table approval (
    saga_id      char(26)    collate ascii_bin primary key,
    debited      text        not null,
    credited     text        not null,
    amount_cents bigint      not null check (amount_cents > 0),
    status       varchar(16) not null,
    reason       text
) engine = InnoDB collate = utf8mb4_bin;
