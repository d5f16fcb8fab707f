-- The same statements as in db/participant-mysql. Repeatable, so that it takes no version of the application.
-- The fence of a participant in MySQL or MariaDB: one row for each branch that was committed or aborted here.
-- A work row is written in the transaction of the branch, so it is visible if and only if the branch is committed.
-- A tombstone is left by an abort, and makes late work of that branch fail on the key.
-- The collation is binary because branch ids are case-sensitive. Times are in UTC.
create table if not exists concordat_fence (
    transaction_id char(26)    not null,
    branch         varchar(32) not null,
    participant    varchar(63) not null,
    kind           varchar(16) not null,
    coordinator    varchar(63) not null,
    created_at     datetime(6) not null default (utc_timestamp(6)),
    primary key (transaction_id, branch, participant),
    key concordat_fence_created_at (created_at)
) engine = InnoDB character set ascii collate ascii_bin
  comment 'Branches of global transactions that ended here. Never update rows';

-- A random id of this database, which survives a restart and a failover.
create table if not exists concordat_identity (
    singleton tinyint  not null primary key,
    id        char(32) not null
) engine = InnoDB character set ascii collate ascii_bin;

insert ignore into concordat_identity (singleton, id) values (1, left(sha2(concat(uuid(), rand()), 256), 32));
