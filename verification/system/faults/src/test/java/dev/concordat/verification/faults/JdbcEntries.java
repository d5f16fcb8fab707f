package dev.concordat.verification.faults;

import org.springframework.jdbc.core.simple.JdbcClient;

/** Writes entries without a local transaction of its own. */
record JdbcEntries(JdbcClient jdbc) implements Entries {

    @Override
    public void add(long purchase, String part) {
        jdbc.sql("insert into entry (purchase, part) values (?, ?)")
                .params(purchase, part)
                .update();
    }
}
