create table item (id int primary key, image int, name varchar(24), price decimal(5, 2), details varchar(50));
create table stock (
  id int primary key, quantity int, dist_info varchar(240), ytd int, order_count int, remote_count int,
  details varchar(50), first_lines int);

insert into item
select n, n, rpad(concat('item-', n), 19, 'n'), 1 + n * 37 % 9901 * 0.01,
  rpad(case when n % 10 = 0 then 'ORIGINAL' else 'generic' end, 38, 'd')
from numbers where n < ${items};

insert into stock
select n * ${items} + i.id, 10 + (n + i.id) % 91, repeat('i', 240), 0, 0, 0, i.details, 0
from numbers, item i where n < ${warehouses} order by 1;
