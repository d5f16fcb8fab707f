create table customer (
  id int primary key, district int, first_name varchar(16), middle_name varchar(2), last_name varchar(16),
  street1 varchar(20), street2 varchar(20), city varchar(20), state varchar(2), zip varchar(9),
  phone varchar(16), since timestamp(6) null, credit varchar(2), credit_limit decimal(12, 2), discount decimal(4, 4),
  balance decimal(12, 2), ytd_payment decimal(12, 2), payment_count int, delivery_count int, details varchar(500));
create table history (
  id bigint primary key, customer int, district int, warehouse int, paid timestamp(6) null, amount decimal(6, 2),
  details varchar(24));

insert into customer
select d.n * ${customers} + c.n, d.n, concat('first-', c.n), 'OE', concat('last-', c.n % ${lastNames}),
  repeat('s', 15), repeat('t', 15), repeat('c', 15), 'ST', '123411111',
  repeat('1', 16), current_timestamp, case when (d.n + c.n) % 10 = 0 then 'BC' else 'GC' end, 50000, c.n % 51 * 0.01,
  0, 0, 0, 0, repeat('d', 300 + c.n % 201)
from numbers d, numbers c where d.n < ${warehouses} * ${districts} and c.n < ${customers} order by 1;

create index customer_name on customer (district, last_name, first_name);
