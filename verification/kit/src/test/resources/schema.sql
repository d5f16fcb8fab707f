create table if not exists orders (item text primary key);
