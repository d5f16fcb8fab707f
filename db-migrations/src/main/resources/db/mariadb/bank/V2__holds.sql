-- The part of the balance that is reserved for transfers that wait for approval.
alter table account add column held_cents bigint not null default 0 check (held_cents >= 0);
