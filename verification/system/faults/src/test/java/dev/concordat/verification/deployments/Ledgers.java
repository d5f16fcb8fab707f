package dev.concordat.verification.deployments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Ports;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;

/** The database of one {@link LedgerApplication}, and the start of its instances. */
record Ledgers(Database database) {

    private static final String HOSTS = "127.0.0.1,missing.test,balanced";

    static Ledgers create(String name) {
        Database database = SharedServers.shared().createDatabase(name);
        SharedServers.execute(
                database, "create table item (name text primary key)", "create table entry (name text not null)");
        return new Ledgers(database);
    }

    /** Starts a process without waiting. */
    JavaProcess start(CounterServices services, Map<String, String> extra) {
        int port = Ports.free();
        Map<String, String> settings = new HashMap<>(extra);
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", String.valueOf(port));
        settings.put("concordat.propagation.hosts", HOSTS);
        return services.start(new CounterDatabase(database), URI.create("http://127.0.0.1:" + port), settings);
    }

    /** Starts an instance in this JVM, with these further beans. */
    ConfigurableApplicationContext startHere(Class<?>... beans) {
        Map<String, String> settings = Applications.settings(new CounterDatabase(database).participant(), database);
        settings.put("spring.main.web-application-type", "servlet");
        settings.put(
                "spring.autoconfigure.exclude",
                Applications.excluded(
                        name -> name.matches(
                                ".*(\\.jdbc\\.auto|restclient|webclient|http\\.client|http\\.codec|openfeign|loadbalancer).*")));
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", "0");
        settings.put("concordat.propagation.hosts", HOSTS);
        settings.put("concordat.timeout", "2m");
        settings.put("concordat.await-completion", "1m");
        settings.put("concordat.participant.drain", "0s");
        return Applications.start(settings, beans);
    }

    static URI url(ConfigurableApplicationContext instance) {
        return URI.create("http://127.0.0.1:" + instance.getEnvironment().getRequiredProperty("local.server.port"));
    }

    /** Returns the committed entries with this prefix, once no branch is open or prepared. */
    List<String> entries(String prefix) {
        String unfinished = "select gid from pg_prepared_xacts where database = current_database() union all select"
                + " state from pg_stat_activity where datname = current_database() and state = 'idle in transaction'";
        await().atMost(ServiceProcess.LIMIT)
                .untilAsserted(() ->
                        assertThat(SharedServers.query(database, unfinished)).isEmpty());
        return SharedServers.query(database, "select name from entry where name like '" + prefix + "%'");
    }

    void awaitLockWait() {
        String waiting =
                "select pid from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'";
        await().atMost(ServiceProcess.LIMIT)
                .until(() -> !SharedServers.query(database, waiting).isEmpty());
    }
}
