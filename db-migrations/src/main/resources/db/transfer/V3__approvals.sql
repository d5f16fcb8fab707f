-- One row for each transfer that needs approval. It keeps the outcome after the coordinators have forgotten the saga.
create table approval (
    saga_id      char(26)    primary key,
    debited      text        not null,
    credited     text        not null,
    amount_cents bigint      not null check (amount_cents > 0),
    status       varchar(16) not null,
    reason       text
);
