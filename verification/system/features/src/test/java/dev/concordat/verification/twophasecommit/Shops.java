package dev.concordat.verification.twophasecommit;

import dev.concordat.verification.bookshop.BookshopApplication;
import dev.concordat.verification.site.Deployment;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A running bookshop with its own databases, configured only with addresses, names and passwords. */
final class Shops implements AutoCloseable {

    private final ShopDatabases databases;
    private final ConfigurableApplicationContext context;

    /**
     * Starts a shop with databases on the site's server.
     *
     * @param extra additional properties, as {@code name=value}
     */
    Shops(String name, SharedServers sharedServers, String... extra) {
        this(name, sharedServers, sharedServers::createDatabase, extra);
    }

    /** Starts a shop with databases that the given function creates by name. */
    Shops(String name, SharedServers sharedServers, Function<String, Database> server, String... extra) {
        databases = new ShopDatabases(name, server);
        Map<String, String> settings = databases.settings(sharedServers, extra);
        context = new SpringApplicationBuilder(BookshopApplication.class)
                .run(settings.entrySet().stream()
                        .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
                        .toArray(String[]::new));
    }

    /** Starts a shop with the settings of a {@link Deployment}. */
    static Shops deployed(String name, SharedServers sharedServers, Map<String, String> deployment, URI branch) {
        Stream<String> settings = deployment.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue());
        return new Shops(
                name,
                sharedServers,
                Stream.concat(settings, Stream.of("bookshop.branch=" + branch)).toArray(String[]::new));
    }

    String url() {
        return (context.getEnvironment().containsProperty("server.ssl.bundle") ? "https" : "http") + "://127.0.0.1:"
                + context.getEnvironment().getRequiredProperty("local.server.port");
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    List<String> receipts(String store) {
        return databases.receipts(store);
    }

    List<String> sales() {
        return databases.sales();
    }

    List<String> traces(String book) {
        return databases.traces(book);
    }

    @Override
    public void close() {
        context.close();
    }
}
