package dev.concordat.verification.faults;

/** The table of a service. It accepts duplicates, so that the audit sees repeated work. */
interface Entries {

    String SCHEMA = "create table entry (id serial primary key, purchase bigint not null, part varchar(20) not null)";

    void add(long purchase, String part);
}
