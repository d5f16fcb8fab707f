package dev.concordat.verification.conversations.clinic;

import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** A running clinic service with two instances and one database. Calls go to the instances round-robin. */
final class RunningClinic implements AutoCloseable {

    private final String name;
    private final SharedServers sharedServers;
    private final Database database;
    private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
    private final AtomicInteger turn = new AtomicInteger();

    RunningClinic(String name, SharedServers sharedServers) {
        this.name = name;
        this.sharedServers = sharedServers;
        this.database = sharedServers.createDatabase(name);
        SharedServers.execute(
                database,
                "create table owner (id bigint generated always as identity primary key, name text not null,"
                        + " version integer not null, check (name <> ''))",
                "create table pet (id bigint generated always as identity primary key, name text not null,"
                        + " owner_id bigint not null references owner, check (name <> 'nobody'))");
        for (int i = 1; i <= 2; i++) {
            instances.add(new SpringApplicationBuilder(ClinicApplication.class)
                    .run(settings(name + "-" + i, 0).toArray(String[]::new)));
        }
    }

    List<String> settings(String instance, int port) {
        return List.of(
                "--server.port=" + port,
                "--spring.main.banner-mode=off",
                "--spring.application.name=" + name,
                "--spring.jpa.open-in-view=true",
                "--spring.datasource.url=" + database.url(),
                "--spring.datasource.username=" + database.user(),
                "--spring.datasource.password=" + database.password(),
                "--concordat.participant.instance=" + instance,
                // A commit does not wait long for a service or database that a test has stopped.
                "--concordat.await-completion=1s",
                "--concordat.coordinator.urls=" + sharedServers.coordinator());
    }

    /** Returns the URL of the next instance. */
    String next() {
        return url(turn.getAndIncrement() % instances.size());
    }

    String url(int instance) {
        return "http://127.0.0.1:" + instances.get(instance).getEnvironment().getRequiredProperty("local.server.port");
    }

    /** Returns the committed owners and their pets. */
    List<String> rows() {
        return SharedServers.query(
                database,
                "select o.name || coalesce(':' || string_agg(p.name, ',' order by p.id), '') from owner o"
                        + " left join pet p on p.owner_id = o.id group by o.id, o.name order by o.id");
    }

    /** Returns the local transactions that are held open. */
    List<String> held() {
        return SharedServers.query(
                database,
                "select application_name from pg_stat_activity where datname = current_database()"
                        + " and application_name like 'held %' and state like 'idle in transaction%'");
    }

    void clear() {
        SharedServers.execute(database, "truncate owner, pet");
    }

    @Override
    public void close() {
        instances.forEach(ConfigurableApplicationContext::close);
    }
}
