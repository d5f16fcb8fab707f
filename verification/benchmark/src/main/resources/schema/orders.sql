create table warehouse (
  id int primary key, name varchar(10), tax decimal(4, 4), ytd decimal(12, 2), payments int,
  street1 varchar(20), street2 varchar(20), city varchar(20), state varchar(2), zip varchar(9));
create table district (
  id int primary key, warehouse int, name varchar(10), tax decimal(4, 4), ytd decimal(12, 2), next_order int,
  street1 varchar(20), street2 varchar(20), city varchar(20), state varchar(2), zip varchar(9));
create table customer_order (
  id bigint primary key, district int, order_number int, customer int, entered timestamp(6) null, carrier int,
  line_count int, all_local int);
create table new_order (id bigint primary key, district int, order_number int);
create table order_line (
  id bigint primary key, order_id bigint, district int, line_number int, item int, supplier int,
  delivered timestamp(6) null, quantity int, amount decimal(6, 2), dist_info varchar(24));

insert into warehouse
select n, concat('w-', n), n % 21 * 0.01, 0, 0, repeat('s', 15), repeat('t', 15), repeat('c', 15), 'ST', '123411111'
from numbers where n < ${warehouses};

insert into district
select w.id * ${districts} + n, w.id, concat('d-', n), n * 0.02, 0, 1, street1, street2, city, state, zip
from warehouse w, numbers where n < ${districts};
