package dev.concordat.verification.counter;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** An endpoint that increments a number in the service's database. */
@RestController
public class Counter {

    /** Creates the table. */
    public static final String SCHEMA = "create table counter as select 0 as value";

    /** Selects the number. */
    public static final String VALUE = "select value from counter";

    private final JdbcClient jdbc;

    Counter(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    /** Reads without a lock and then writes, so an update is lost if an earlier commit is not visible yet. */
    @PostMapping("/increment")
    @Transactional
    public void increment() {
        int value = jdbc.sql(VALUE).query(Integer.class).single();
        jdbc.sql("update counter set value = ?").param(value + 1).update();
    }
}
