-- One row for each branch that has ended here. It is the starter's table, so `audit` can read it.
-- A branch inserts its own 'work' row, which therefore proves its commit. An abort inserts a 'tombstone'.
-- Either makes a late or repeated call fail on the primary key.
create table if not exists concordat_fence (
    transaction_id char(26)    not null,
    branch         varchar(32) not null,
    participant    varchar(63) not null,
    kind           text        not null check (kind in ('work', 'tombstone')),
    coordinator    text        not null,
    created_at     timestamptz not null default now(),
    primary key (transaction_id, branch, participant)
);

create index if not exists concordat_fence_created_at on concordat_fence (created_at);
