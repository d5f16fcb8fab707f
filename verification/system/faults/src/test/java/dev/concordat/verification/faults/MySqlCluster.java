package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static dev.concordat.verification.site.SharedServers.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.stack.host.Shell;
import dev.concordat.verification.support.Database;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** MySQL with GTIDs and semisynchronous replication. The services reach the primary by a name in their hosts file. */
final class MySqlCluster implements ReplicatedDatabase {

    private static final ConditionFactory EVENTUALLY =
            await().atMost(Shop.LIMIT).ignoreExceptions();
    private static final String OPTIONS = "?sslMode=DISABLED&allowPublicKeyRetrieval=true";
    private static final String EXECUTED = "select @@global.gtid_executed";

    private static final String USERS = """
            create user admin;
            grant all on *.* to admin with grant option;
            create user replicator identified by 'replicator';
            grant replication slave, connection_admin on *.* to replicator;
            create database stock;
            create user %1$s identified by '%2$s';
            grant all on stock.* to %1$s;
            grant xa_recover_admin on *.* to %1$s;
            """.formatted(USER, PASSWORD);

    /** The manual's settings. Every server starts as a replica. */
    private static final List<String> SETTINGS = List.of(
            "--plugin-load-add=semisync_source.so",
            "--plugin-load-add=semisync_replica.so",
            "--rpl-semi-sync-replica-enabled=ON",
            "--rpl-semi-sync-source-timeout=4294967295",
            "--gtid-mode=ON",
            "--enforce-gtid-consistency=ON",
            "--super-read-only=ON");

    private final DatabaseHosts hosts;
    private final Path home = home();
    private Host primary;

    /** A rebuilt server needs a new id, or it would skip what its predecessor has written. */
    private int servers;

    MySqlCluster(DatabaseHosts hosts) {
        this.hosts = hosts;
        this.primary = hosts.all().getFirst();
        Shell.runWithInput(
                "",
                mysqld("empty", List.of("--initialize-insecure", "--init-file=" + hosts.write("users.sql", USERS))));
        Shell.run("rm", hosts.file("empty/auto.cnf").toString());
        hosts.all().forEach(this::start);
        hosts.all().forEach(this::awaitStart);
        promote(primary, others(primary));
        awaitReplicas();
    }

    static Path home() {
        return Path.of(Objects.requireNonNull(
                System.getenv("MYSQL_SERVER_HOME"), "export MYSQL_SERVER_HOME=$(.ci/mysql 8.4)"));
    }

    private List<String> mysqld(String data, List<String> options) {
        return Stream.concat(
                        Stream.of(
                                home.resolve("bin/mysqld").toString(),
                                "--no-defaults",
                                "--user=root",
                                "--basedir=" + home,
                                "--datadir=" + hosts.file(data),
                                "--innodb-buffer-pool-size=64M",
                                "--innodb-redo-log-capacity=16M"),
                        options.stream())
                .toList();
    }

    private void start(Host host) {
        Shell.run("rm", "-rf", hosts.file(host.name()).toString());
        Shell.run(
                "cp",
                "-a",
                hosts.file("empty").toString(),
                hosts.file(host.name()).toString());
        List<String> options = new ArrayList<>(SETTINGS);
        options.addAll(List.of(
                "--server-id=" + ++servers,
                "--bind-address=" + host.address(),
                "--socket=" + hosts.file(host + "/socket"),
                "--mysqlx=off",
                "--skip-name-resolve"));
        hosts.start(host, "mysqld", mysqld(host.name(), options));
    }

    private void awaitStart(Host host) {
        EVENTUALLY.until(() -> !query(admin(host), "select 1").isEmpty());
    }

    private List<Host> others(Host host) {
        return hosts.all().stream().filter(other -> !other.equals(host)).toList();
    }

    @Override
    public String url() {
        return "jdbc:mysql://stock-db/stock" + OPTIONS;
    }

    @Override
    public List<String> jvmOptions() {
        return List.of("-Djdk.net.hosts.file=" + hosts.file("hosts"), "-Dsun.net.inetaddr.ttl=1");
    }

    @Override
    public Host primary() {
        return primary;
    }

    @Override
    public Database on(Host host) {
        return new Database("stock", "jdbc:mysql://" + host.address() + "/stock" + OPTIONS, USER, PASSWORD);
    }

    @Override
    public Database admin(Host host) {
        return new Database("", "jdbc:mysql://" + host.address() + "/" + OPTIONS, "admin", "");
    }

    @Override
    public List<String> prepared(Host host) {
        return new JdbcTemplate(new DriverManagerDataSource(admin(host).url(), "admin", ""))
                .query("xa recover", (row, number) -> row.getString("data"));
    }

    @Override
    public void switchOver(Runnable decide) {
        Host old = primary;
        Host candidate = others(old).getFirst();
        execute(admin(old), "set global super_read_only = ON");
        decide.run();
        assertThat(prepared(old))
                .as("the prepared branches of the read-only source")
                .hasSizeGreaterThanOrEqualTo(FailoverLoad.PREPARED);
        execute(admin(old), "set global offline_mode = ON");
        EVENTUALLY.until(
                () -> query(admin(old), "select id from performance_schema.processlist where user = '" + USER + "'")
                        .isEmpty());
        awaitApplied(candidate, value(old, EXECUTED));
        execute(admin(old), "set global rpl_semi_sync_source_enabled = OFF");
        promote(candidate, others(candidate));
    }

    @Override
    public void failOver(Host lost) {
        List<Host> replicas = others(lost);
        for (Host replica : replicas) {
            execute(admin(replica), "stop replica io_thread");
        }
        Host first = replicas.getFirst();
        Host second = replicas.getLast();
        boolean firstHasMost = value(
                        first,
                        "select gtid_subset('" + received(second) + "', concat('" + received(first)
                                + ",', @@global.gtid_executed))")
                .equals("1");
        Host candidate = firstHasMost ? first : second;
        awaitApplied(candidate, received(candidate));
        promote(candidate, List.of(firstHasMost ? second : first));
    }

    private String received(Host replica) {
        return value(replica, "select received_transaction_set from performance_schema.replication_connection_status");
    }

    private void awaitApplied(Host host, String gtids) {
        assertThat(value(host, "select wait_for_executed_gtid_set('" + gtids + "', 60)"))
                .as("%s has applied %s", host, gtids)
                .isEqualTo("0");
    }

    private void promote(Host candidate, List<Host> replicas) {
        primary = candidate;
        execute(admin(candidate), "stop replica", "reset replica all", "set global rpl_semi_sync_source_enabled = ON");
        replicas.forEach(this::attach);
        execute(admin(candidate), "set global read_only = OFF");
        hosts.write("hosts", "127.0.0.1 localhost\n" + candidate.address() + " stock-db\n");
    }

    private void attach(Host replica) {
        execute(
                admin(replica),
                "stop replica",
                "change replication source to source_host = '" + primary.address() + "', source_user = 'replicator',"
                        + " source_password = 'replicator', get_source_public_key = 1, source_auto_position = 1",
                "start replica");
    }

    @Override
    public void rebuild(Host host) {
        start(host);
        awaitStart(host);
        attach(host);
    }

    @Override
    public void awaitReplicas() {
        String executed = value(primary, EXECUTED);
        for (Host replica : others(primary)) {
            execute(admin(replica), "set global offline_mode = OFF");
            awaitApplied(replica, executed);
            assertThat(value(
                            primary,
                            "select gtid_subtract('" + value(replica, EXECUTED) + "', @@global.gtid_executed)"))
                    .as("the errant transactions of %s", replica)
                    .isEmpty();
        }
        EVENTUALLY.until(() -> value(
                        primary,
                        "select variable_value from performance_schema.global_status where variable_name = 'Rpl_semi_sync_source_clients'")
                .equals("2"));
    }

    private String value(Host host, String sql) {
        return query(admin(host), sql).getFirst();
    }
}
