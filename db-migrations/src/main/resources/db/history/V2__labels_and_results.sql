-- The business key of a transaction. Searches use its digest, which is all that the coordinators keep of an older transaction.
alter table history_transaction add column label text, add column label_digest bigint;

create index history_transaction_label on history_transaction (label_digest, id) where label_digest is not null;

-- The result of an operator's action, and why it is not done. Null if the action was recorded without a result.
alter table history_action add column result text, add column detail text;
