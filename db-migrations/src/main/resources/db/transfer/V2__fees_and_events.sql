-- What the audit compares with the payment provider and with the received events.
alter table transfer
    add column fee_cents bigint  not null default 0,
    add column announced boolean not null default false;

-- One row for each "transferred" event that was received, however often it was delivered.
create table notification (
    transaction_id char(26) primary key
);
