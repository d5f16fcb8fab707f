-- The highest fencing token that has written to this database, for each timed lock. For PostgreSQL, MySQL and MariaDB.
-- The key is the SHA-256 of the name, because some collations treat different names as equal.
create table if not exists concordat_lock_token (
    name_hash char(64)     not null primary key,
    name      varchar(200) not null,
    token     bigint       not null
);
