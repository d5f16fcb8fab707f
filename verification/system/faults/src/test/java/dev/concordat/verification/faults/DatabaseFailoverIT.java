package dev.concordat.verification.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.stack.AuditCommand;
import dev.concordat.verification.stack.host.Host;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Replaces the primary of a replicated database under load, while it has open and prepared branches. No service is restarted. It
 * prints how long after the local transactions the global ones resume. Needs root, Patroni, etcd, HAProxy and MySQL.
 */
@Tag("campaign")
@EnabledIfSystemProperty(named = "test.replicated", matches = "true", disabledReason = "run .ci/release replicated")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class DatabaseFailoverIT {

    private enum Event {
        SWITCHOVER,
        KILL,
        FREEZE,
        DROP
    }

    /** For example {@code -Dfailover.events=DROP,KILL}. */
    private static final List<Event> EVENTS = Stream.of(
                    System.getProperty("failover.events", "SWITCHOVER,KILL,FREEZE,DROP")
                            .split(","))
            .map(Event::valueOf)
            .toList();

    @ParameterizedTest
    @EnumSource
    void patroni(PatroniCluster.Route route) throws IOException {
        String name = route.name().toLowerCase(Locale.ROOT);
        try (DatabaseHosts hosts = new DatabaseHosts()) {
            PatroniCluster cluster = new PatroniCluster(hosts, route);
            try (FailoverSite site = new FailoverSite(name, cluster)) {
                AuditCommand.Result asynchronous = site.audit();
                assertThat(asynchronous.out()).contains("asynchronous-replication");
                assertThat(asynchronous.code()).as("%s", asynchronous).isZero();
                cluster.replicateSynchronously();
                for (Event event : EVENTS) {
                    // By default, the driver waits for a frozen host forever, also in local transactions.
                    if (event != Event.FREEZE || route != PatroniCluster.Route.HOSTS) {
                        cluster.switchBack();
                        run(name, hosts, site, event);
                    }
                }
            }
        }
    }

    @Test
    void mySql() throws IOException {
        try (DatabaseHosts hosts = new DatabaseHosts();
                FailoverSite site = new FailoverSite("mysql", new MySqlCluster(hosts))) {
            EVENTS.forEach(event -> run("mysql", hosts, site, event));
        }
    }

    @Test
    void mariaDb() throws IOException {
        try (DatabaseHosts hosts = new DatabaseHosts();
                FailoverSite site = new FailoverSite("mariadb", new MariaDbCluster(hosts))) {
            EVENTS.forEach(event -> run("mariadb", hosts, site, event));
        }
    }

    private static void run(String name, DatabaseHosts hosts, FailoverSite site, Event event) {
        ReplicatedDatabase database = site.replicated;
        Host old = database.primary();
        try (FailoverLoad load = new FailoverLoad(site)) {
            resume(load, System.nanoTime());
            Runnable decide = load.holdPrepared();
            Runnable commitOpen = load.holdOpen();
            switch (event) {
                case SWITCHOVER ->
                    database.switchOver(() -> {
                        commitOpen.run();
                        decide.run();
                    });
                case KILL -> hosts.kill(old);
                case FREEZE -> hosts.freeze(old);
                case DROP -> hosts.drop(old);
            }
            long since = System.nanoTime();
            if (event != Event.SWITCHOVER) {
                commitOpen.run();
                decide.run();
                database.failOver(old);
            }
            Duration promoted = Duration.ofNanos(System.nanoTime() - since);
            List<Duration> resumed = resume(load, since);
            System.out.printf(
                    Locale.ROOT,
                    "Failover %s %s: promoted after %.1f s, control after %.1f s, global transactions %+.1f s later%n",
                    name,
                    event,
                    seconds(promoted),
                    seconds(resumed.getFirst()),
                    Math.max(seconds(resumed.get(1)), seconds(resumed.get(2))) - seconds(resumed.getFirst()));
            load.verify();
        }
        AuditCommand.Result audit = site.audit();
        assertThat(audit.code()).as("%s", audit).isZero();
        assertThat(audit.json().path("findings")).isEmpty();
        if (event != Event.SWITCHOVER) {
            hosts.reset(old);
            database.rebuild(old);
        }
        database.awaitReplicas();
    }

    /** Waits for commits of the control and of both initiators, and returns when each began. */
    private static List<Duration> resume(FailoverLoad load, long since) {
        return Stream.of(FailoverLoad.Kind.CONTROL, FailoverLoad.Kind.FROM_ORDER, FailoverLoad.Kind.FROM_STOCK)
                .map(kind -> load.awaitCommits(kind, since))
                .toList();
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }
}
