package dev.concordat.verification.services;

import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.store.Item;
import dev.concordat.verification.services.store.Store;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** A service's database, as the test sees it on a connection of its own. */
final class Tables implements AutoCloseable {

    final Database database;
    final Connection connection;
    final JdbcTemplate jdbc;

    private final boolean postgres;

    /** MariaDB lists the branches of all databases, including those that a failed plan has left. */
    private final List<String> foreignBranches;

    Tables(Server server) throws SQLException {
        postgres = server == Server.POSTGRESQL;
        database = server.createDatabase();
        connection = database.connect();
        jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
        Store.SCHEMA.forEach(jdbc::execute);
        foreignBranches = prepared();
    }

    void addCustomers(int first, int count) {
        jdbc.execute("insert into wallet values "
                + IntStream.range(first, first + count)
                        .mapToObj(id -> "(" + id + ", 0)")
                        .collect(Collectors.joining(",")));
        jdbc.update("insert into customer select id, id from wallet where id >= ?", first);
    }

    /** Describes the committed rows of each customer from the given id on. */
    List<String> rows(int first) {
        Map<Integer, List<String>> items = new HashMap<>();
        jdbc.query(
                "select customer_id, id from item where customer_id >= ?",
                row -> {
                    items.computeIfAbsent(row.getInt(1), id -> new ArrayList<>())
                            .add(row.getString(2));
                },
                first);
        return jdbc.query(
                "select id, balance from wallet where id >= ? order by id",
                (row, n) -> Item.describe(row.getInt(2), items.getOrDefault(row.getInt(1), List.of())),
                first);
    }

    /** Lists prepared branches, open tries and unpublished messages. */
    List<String> unfinished() {
        List<String> unfinished = new ArrayList<>(prepared());
        unfinished.removeAll(foreignBranches);
        unfinished.addAll(jdbc.queryForList(
                "select 'a try' from concordat_tcc where state not in ('confirmed', 'cancelled') union all select 'a message' from concordat_outbox",
                String.class));
        return unfinished;
    }

    /** Blocks while any row of the application is locked. */
    void awaitUnlocked(int first) {
        jdbc.queryForList("select id from wallet where id >= ? for update", first);
        jdbc.queryForList("select id from item where customer_id >= ? for update", first);
    }

    private List<String> prepared() {
        return jdbc.query(
                postgres
                        ? "select gid as data from pg_prepared_xacts where database = current_database()"
                        : "xa recover",
                (row, n) -> row.getString("data"));
    }

    /** Drops the database, unless a failed plan has left a branch that prevents it. */
    @Override
    public void close() throws SQLException {
        try (connection) {
            if (!foreignBranches.containsAll(prepared())) {
                return;
            }
        }
        String url = postgres ? database.url().replace("/" + database.name(), "/postgres") : database.url();
        try (Connection other = new Database("", url, database.user(), database.password()).connect();
                Statement statement = other.createStatement()) {
            statement.setQueryTimeout(60);
            statement.execute("drop database " + database.name());
        } catch (SQLException e) {
            System.err.println("Keeping " + database.name() + " until the server stops: " + e);
        }
    }
}
