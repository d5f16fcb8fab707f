package dev.concordat.verification.sagas;

import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.participant.tcc.TccContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;

/** Steps that write to a journal, which all services share. */
class Bookings {

    static final String SCHEMA =
            "create table journal (id serial, trip text, saga text, entry text); create index on journal (trip); create index on journal (saga)";

    /** What the cancel of an item throws, in this JVM. */
    static final Map<String, RuntimeException> FAILURES = new ConcurrentHashMap<>();

    private final JdbcClient jdbc;
    private final ObjectProvider<Bookings> self;

    Bookings(JdbcClient jdbc, ObjectProvider<Bookings> self) {
        this.jdbc = jdbc;
        this.self = self;
    }

    @TccBranch(name = "book", confirm = "confirm", cancel = "cancel")
    public void book(String trip, String item) {
        log(trip, "try " + item);
    }

    @TccBranch(name = "charge", cancel = "cancel", external = true)
    public void chargeAndFail(String trip, String item) {
        throw new IllegalStateException("planned");
    }

    @TccBranch(name = "sold-out", cancel = "cancel")
    public void failToBook(String trip, String item) {
        throw new IllegalStateException("planned");
    }

    @TccBranch(name = "bundle", cancel = "cancel")
    public void bundle(String trip, String item) {
        log(trip, "try " + item);
        self.getObject().book(trip, "inner");
    }

    void confirm(String trip, String item) {
        log(trip, "confirm " + item);
    }

    /** Records how many cancels had committed when this one began, which reveals any overlap. */
    void cancel(String trip, String item) {
        RuntimeException failure = FAILURES.get(item);
        if (failure != null) {
            throw failure;
        }
        int earlier = count("journal where entry like 'cancel%' and saga = ?", saga());
        int prepared = count("pg_prepared_xacts where gid like ?", "%" + saga() + "%");
        log(trip, "cancel " + item + " after " + earlier + (prepared == 0 ? "" : " before a rollback"));
    }

    @Transactional
    public void write(String trip) {
        jdbc.sql("insert into journal (trip, entry) values (?, 'write')")
                .param(trip)
                .update();
    }

    @Transactional
    public int read(String trip) {
        return count("journal where trip = ?", trip);
    }

    private int count(String from, String parameter) {
        return jdbc.sql("select count(*) from " + from)
                .param(parameter)
                .query(Integer.class)
                .single();
    }

    private void log(String trip, String entry) {
        jdbc.sql("insert into journal (trip, saga, entry) values (?, ?, ?)")
                .params(trip, saga(), entry)
                .update();
    }

    private static String saga() {
        return TccContext.current().branch().transaction().value();
    }
}
