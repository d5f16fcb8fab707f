-- The records of TCC branches. A row is open while it is 'trying' or 'tried', and is then the only proof that a confirm or
-- cancel is due: never delete it. A closed row rejects late tries until its row in concordat_fence is purged.
-- An operator sets resolution to 'confirm' or 'cancel' if a restore of the coordinators has lost the decision.
create table if not exists concordat_tcc (
    transaction_id char(26)     not null,
    branch         varchar(32)  not null,
    participant    varchar(63)  not null,
    coordinator    varchar(63)  not null,
    name           varchar(100) not null,
    state          varchar(16)  not null,
    arguments      mediumtext character set utf8mb4,
    result         mediumtext character set utf8mb4,
    timeout_ms     bigint       not null,
    failures       integer      not null default 0,
    last_error     text character set utf8mb4,
    resolution     varchar(16),
    created_at     datetime(6)  not null default (utc_timestamp(6)),
    primary key (transaction_id, branch, participant),
    index concordat_tcc_state (state)
) engine = InnoDB character set ascii collate ascii_bin;
