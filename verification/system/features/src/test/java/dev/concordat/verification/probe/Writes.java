package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Step.WriteMethod;
import jakarta.persistence.EntityManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/** Writes rows with each of the {@link WriteMethod}. */
@Component
class Writes {

    static final String TABLE = "marker";
    /** A role that may write to the table. The application's role is a member of it. */
    static final String ROLE = "probe_tenant";
    /** An empty schema. */
    static final String ELSEWHERE = "elsewhere";

    private static final String INSERT = "insert into public.marker (run, mark) values (?, ?)";
    private static final String FUNCTION = "select public.put(?, ?)";

    private final Map<Store, JdbcTemplate> jdbc;
    private final EntityManager entities;
    private final ObjectProvider<MixedWrites> mixed;

    Writes(
            JdbcTemplate usual,
            @Qualifier("warehouse") JdbcTemplate warehouse,
            @Qualifier("tenants") JdbcTemplate tenants,
            EntityManager entities,
            ObjectProvider<MixedWrites> mixed) {
        this.jdbc =
                Map.of(Store.DEFAULT, usual, Store.SECOND, warehouse, Store.TENANT_A, tenants, Store.TENANT_B, tenants);
        this.entities = entities;
        this.mixed = mixed;
    }

    void write(Store store, WriteMethod writeMethod, String run, String mark) {
        JdbcTemplate database = jdbc(store);
        if (isMariaDb(store) && writeMariaDb(database, writeMethod, run, mark)) {
            return;
        }
        switch (writeMethod) {
            case JDBC, AUTO_COMMIT -> database.update(INSERT, run, mark);
            case JPA -> entities.persist(new Marker(run, mark));
            case BATCH -> database.batchUpdate(INSERT, List.of(new Object[][] {{run, mark}}));
            case FUNCTION, AUTO_COMMIT_FUNCTION -> database.query(FUNCTION, row -> {}, run, mark);
            case TWO_IN_ONE ->
                database.execute(
                        "select 1; insert into public.marker (run, mark) values ('" + run + "', '" + mark + "')");
            case ROLE -> {
                database.execute("set local role " + ROLE);
                database.update(INSERT, run, mark);
            }
            case SEARCH_PATH -> {
                database.execute("set local search_path = " + ELSEWHERE);
                database.update(INSERT, run, mark);
            }
            case RAW_COMMIT -> {
                database.update(INSERT, run, mark);
                database.execute("commit");
            }
            case MYBATIS -> mixed.getObject().insert(database, run, mark);
            case MESSAGE, LONE_MESSAGE -> mixed.getObject().send(store, run, mark);
            case TCC, TCC_FAILING -> mixed.getObject().reserve(run, mark, !writeMethod.harmless);
            case EXTERNAL_TCC, EXTERNAL_TCC_FAILING -> mixed.getObject().charge(run, mark, !writeMethod.harmless);
        }
    }

    /** Returns false for means that do not depend on the database. A procedure and REPLACE stand in for SET LOCAL. */
    private static boolean writeMariaDb(JdbcTemplate database, WriteMethod writeMethod, String run, String mark) {
        switch (writeMethod) {
            case JDBC, AUTO_COMMIT -> database.update(MixedWrites.INSERT, run, mark);
            case BATCH -> database.batchUpdate(MixedWrites.INSERT, List.of(new Object[][] {{run, mark}}));
            case FUNCTION, AUTO_COMMIT_FUNCTION -> database.query("select put(?, ?)", row -> {}, run, mark);
            case TWO_IN_ONE ->
                database.execute("select 1; insert into marker (run, mark) values ('" + run + "', '" + mark + "')");
            case ROLE -> database.update("call put_row(?, ?)", run, mark);
            case SEARCH_PATH -> database.update("replace into marker (run, mark) values (?, ?)", run, mark);
            case RAW_COMMIT -> {
                database.update(MixedWrites.INSERT, run, mark);
                database.execute("commit");
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean isMariaDb(Store store) {
        return mixed.stream().anyMatch(writes -> writes.isMariaDb(store));
    }

    /** Whether the failure is a broken connection to MariaDB. The pool's closed connections have no SQLSTATE. */
    boolean lostMariaDb(Store store, RuntimeException failure) {
        return isMariaDb(store)
                && Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(cause -> cause instanceof SQLException sql
                                && (sql.getSQLState() == null
                                        || sql.getSQLState().startsWith("08")));
    }

    /** Swallows the exception of an invalid statement, which on PostgreSQL fails the transaction. */
    void failUnseen(Store store) {
        try {
            jdbc(store).update("insert into no_such_table values (1)");
        } catch (DataAccessException swallowed) {
            // Simulates careless application code.
        }
    }

    void killSession(Store store) {
        jdbc(store)
                .execute(isMariaDb(store) ? "kill connection_id()" : "select pg_terminate_backend(pg_backend_pid())");
    }

    private JdbcTemplate jdbc(Store store) {
        JdbcTemplate template = jdbc.get(store);
        if (template == null) {
            throw new IllegalArgumentException("no database " + store);
        }
        return template;
    }
}
