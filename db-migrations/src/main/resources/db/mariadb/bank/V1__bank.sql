-- The tables of db/bank, for MariaDB.
create table account (
    id            integer primary key,
    initial_cents bigint not null check (initial_cents >= 0),
    balance_cents bigint not null check (balance_cents >= 0)
) engine = InnoDB;

create table ledger_entry (
    transaction_id char(26)    not null,
    branch         varchar(32) not null,
    account_id     integer     not null,
    amount_cents   bigint      not null check (amount_cents <> 0),
    booked_at      datetime(6) not null default current_timestamp(6),
    primary key (transaction_id, branch),
    foreign key (account_id) references account (id)
) engine = InnoDB collate = ascii_bin;

insert into account (id, initial_cents, balance_cents)
with recursive number (id) as (select 1 union all select id + 1 from number where id < 100)
select id, 100000, 100000 from number;
