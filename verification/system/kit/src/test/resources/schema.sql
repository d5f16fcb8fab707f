-- Cached contexts share one database, so the script may run more than once.
create table if not exists orders (item text primary key);
