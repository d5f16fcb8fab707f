package dev.concordat.verification.probe;

import dev.concordat.verification.counter.Counter;
import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Creates and reads the databases of the probe's services. */
final class ProbeDatabases implements AutoCloseable {

    private final Map<Place, Database> databases = new LinkedHashMap<>();
    private final Optional<MixedServers> mixed;
    private final boolean isTicketShop;

    /**
     * Creates the databases.
     *
     * @param prefix the prefix of their names
     * @param planOptions determines whether some are on MariaDB, and there is a broker
     */
    ProbeDatabases(SharedServers sharedServers, String prefix, List<Service> services, PlanOptions planOptions) {
        boolean isMixed = planOptions.isMixed();
        isTicketShop = planOptions.isTicketShop();
        mixed = isMixed ? Optional.of(new MixedServers()) : Optional.empty();
        sharedServers.createRole(Writes.ROLE);
        for (Service service : services) {
            for (Store store : Store.values()) {
                String name = (prefix + "_" + service + "_" + store).toLowerCase(Locale.ROOT);
                Place place = new Place(service, store);
                Database postgres = database(sharedServers, name);
                databases.put(
                        place,
                        isMixed && MixedServers.isMariaDb(place)
                                ? mixed.orElseThrow().createDatabase(name, place, postgres, isTicketShop)
                                : postgres);
            }
        }
    }

    private static Database database(SharedServers sharedServers, String name) {
        Database database = sharedServers.createDatabase(name);
        SharedServers.execute(
                database,
                "create table marker (id bigint generated always as identity primary key, run text, mark text)",
                "create index on marker (run)",
                Counter.SCHEMA,
                "create function put(run text, mark text) returns void language sql as"
                        + " 'insert into public.marker (run, mark) values ($1, $2)'",
                "create schema " + Writes.ELSEWHERE,
                "grant select, insert on marker to " + Writes.ROLE,
                "grant usage on schema " + Writes.ELSEWHERE + " to " + Writes.ROLE);
        return database;
    }

    /** Returns the application and data source properties for an instance of the service. */
    Map<String, String> settings(Service service) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("spring.application.name", service.name().toLowerCase(Locale.ROOT));
        if (isTicketShop) {
            settings.put("spring.main.sources", TicketDriver.class.getName());
            // A killed initiator keeps its locks until its timeout, and would stall the following plans.
            settings.put("concordat.locks.max-wait", "2s");
        } else {
            settings.put("spring.jpa.open-in-view", "false");
            if (mixed.isEmpty() || !MixedServers.isMariaDb(new Place(service, Store.DEFAULT))) {
                settings.put("spring.jpa.properties.hibernate.default_schema", "public");
            }
        }
        mixed.map(MixedServers::settings).ifPresent(settings::putAll);
        // Tasks in this pool wait for calls that the same pool handles.
        settings.put("spring.task.execution.pool.core-size", "64");
        Database usual = at(service, Store.DEFAULT);
        settings.put("spring.datasource.url", usual.url());
        settings.put("spring.datasource.username", usual.user());
        settings.put("spring.datasource.password", usual.password());
        settings.put("spring.datasource.hikari.maximum-pool-size", "16");
        settings.put("warehouse.datasource.jdbc-url", at(service, Store.SECOND).url());
        settings.put("warehouse.datasource.username", usual.user());
        settings.put("warehouse.datasource.password", usual.password());
        settings.put("warehouse.datasource.maximum-pool-size", "16");
        settings.put("warehouse.datasource.minimum-idle", "0");
        settings.put("tenants.databases.a", at(service, Store.TENANT_A).url());
        settings.put("tenants.databases.b", at(service, Store.TENANT_B).url());
        settings.put("tenants.user", usual.user());
        settings.put("tenants.password", usual.password());
        settings.put("tenants.pool-size", "16");
        return settings;
    }

    TicketTables createTicketTables(List<Plan> plans) {
        return new TicketTables(databases, plans);
    }

    Collection<Database> all() {
        return databases.values();
    }

    private Database at(Service service, Store store) {
        Database database = databases.get(new Place(service, store));
        if (database == null) {
            throw new IllegalArgumentException("no such database");
        }
        return database;
    }

    /** Returns the committed counter value of each service. */
    Map<Service, Integer> counters() {
        Map<Service, Integer> counters = new EnumMap<>(Service.class);
        databases.keySet().stream()
                .map(Place::service)
                .distinct()
                .forEach(service -> counters.put(
                        service,
                        Integer.valueOf(SharedServers.query(at(service, Store.DEFAULT), Counter.VALUE)
                                .getFirst())));
        return counters;
    }

    /** Returns the rows of the given runs, by run and mark. */
    Map<String, Map<String, List<Place>>> rows(Collection<String> runs) {
        if (mixed.isEmpty()) {
            return stored(runs);
        }
        Map<String, Map<String, List<Place>>> rows = mixed.get().read(() -> stored(runs));
        rows.replaceAll((run, marks) -> MixedWrites.settled(marks));
        mixed.get().addMessages(rows);
        return rows;
    }

    /** Returns what mixed plans have left open, apart from the branches on PostgreSQL. */
    List<String> open() {
        return mixed.map(servers -> servers.open(databases)).orElse(List.of());
    }

    Optional<MixedServers> mixed() {
        return mixed;
    }

    @Override
    public void close() {
        mixed.ifPresent(MixedServers::close);
    }

    private Map<String, Map<String, List<Place>>> stored(Collection<String> runs) {
        Map<String, Map<String, List<Place>>> rows = new HashMap<>();
        databases.forEach((place, database) -> {
            try (Connection connection = database.connect();
                    PreparedStatement query = connection.prepareStatement(
                            "select run, mark from marker where run in ('" + String.join("', '", runs) + "')")) {
                try (ResultSet row = query.executeQuery()) {
                    while (row.next()) {
                        rows.computeIfAbsent(row.getString(1), run -> new HashMap<>())
                                .computeIfAbsent(row.getString(2), mark -> new ArrayList<>())
                                .add(place);
                    }
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        return rows;
    }
}
