package dev.concordat.verification.twophasecommit;

import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.Database;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The databases of one bookshop. */
final class ShopDatabases {

    private final String name;
    private final Map<String, Database> databases = new LinkedHashMap<>();

    /** Creates the databases by name with the given function. */
    ShopDatabases(String name, Function<String, Database> server) {
        this.name = name;
        for (String store : List.of("usual", "warehouse", "tenant_a", "tenant_b")) {
            databases.put(store, created(server, name + "_" + store));
        }
    }

    /** Returns the properties of a shop on these databases, with further ones given as {@code name=value}. */
    Map<String, String> settings(SharedServers sharedServers, String... extra) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("server.port", "0");
        settings.put("spring.main.banner-mode", "off");
        settings.put("spring.application.name", name);
        settings.put("spring.datasource.url", of("usual").url());
        settings.put("spring.datasource.username", of("usual").user());
        settings.put("spring.datasource.password", of("usual").password());
        settings.put("warehouse.datasource.jdbc-url", of("warehouse").url());
        settings.put("warehouse.datasource.username", of("warehouse").user());
        settings.put("warehouse.datasource.password", of("warehouse").password());
        settings.put("tenants.databases.a", of("tenant_a").url());
        settings.put("tenants.databases.b", of("tenant_b").url());
        settings.put("tenants.user", of("tenant_a").user());
        settings.put("tenants.password", of("tenant_a").password());
        settings.put("tenants.pool-size", "4");
        settings.put("bookshop.branch", ClosedPort.URL);
        // The checkout writes to several databases, each in a local transaction of its own.
        settings.put("concordat.participant.missing-transactional", "allow");
        settings.put("concordat.participant.requires-new", "independent");
        settings.put("concordat.coordinator.urls", sharedServers.coordinator().toString());
        settings.put("concordat.propagation.accept-unsigned", "true");
        for (String setting : extra) {
            int equals = setting.indexOf('=');
            settings.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        settings.put("spring.http.serviceclient.branch.base-url", settings.get("bookshop.branch"));
        return settings;
    }

    private static Database created(Function<String, Database> server, String name) {
        Database database = server.apply(name);
        SharedServers.execute(
                database,
                "create table sale (id bigint generated always as identity primary key, book text)",
                "create table receipt (book text)",
                "grant insert on receipt to public",
                "create function write_receipt(book text) returns void language sql as"
                        + " 'insert into receipt values ($1)'");
        return database;
    }

    private Database of(String store) {
        Database database = databases.get(store);
        if (database == null) {
            throw new IllegalArgumentException("no database " + store);
        }
        return database;
    }

    /** Returns the books of all receipts in the given database. */
    List<String> receipts(String store) {
        return SharedServers.query(of(store), "select book from receipt order by book");
    }

    List<String> sales() {
        return SharedServers.query(of("usual"), "select book from sale order by book");
    }

    /** Returns {@code database.table} for each row of the book, across all databases. */
    List<String> traces(String book) {
        return databases.entrySet().stream()
                .flatMap(entry -> SharedServers.query(
                                entry.getValue(),
                                "select 'sale' from sale where book = '" + book + "' union all"
                                        + " select 'receipt' from receipt where book = '" + book + "'")
                        .stream()
                        .map(table -> entry.getKey() + "." + table))
                .sorted()
                .toList();
    }
}
