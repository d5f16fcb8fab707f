package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static dev.concordat.verification.site.SharedServers.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.stack.host.Shell;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalMySql;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** MariaDB with semisynchronous replication. The services reach the primary by a name in their hosts file. */
final class MariaDbCluster implements ReplicatedDatabase {

    private static final ConditionFactory EVENTUALLY =
            await().atMost(Shop.LIMIT).ignoreExceptions();
    private static final String OPTIONS = "?sslMode=disable";
    private static final String LOGGED = "select @@gtid_binlog_pos";

    /** Every server executes this at its first and only start, so it must not be replicated. */
    private static final String USERS = """
            set sql_log_bin = 0;
            create user admin;
            grant all on *.* to admin with grant option;
            create user replicator identified by 'replicator';
            grant replication slave on *.* to replicator;
            create database stock;
            create user %1$s identified by '%2$s';
            grant all on stock.* to %1$s;
            """.formatted(USER, PASSWORD);

    /** The manual's settings. Every server starts as a replica. */
    private static final List<String> SETTINGS = List.of(
            "--log-bin=binlog",
            "--log-slave-updates",
            "--sync-binlog=1",
            "--binlog-format=ROW",
            "--gtid-strict-mode",
            "--rpl-semi-sync-slave-enabled=ON",
            "--rpl-semi-sync-master-wait-point=AFTER_SYNC",
            "--rpl-semi-sync-master-timeout=4294967295",
            "--read-only");

    private final DatabaseHosts hosts;
    private final Path home = LocalMySql.bundledHome();
    private final Path users;
    private Host primary;

    /** A rebuilt server needs a new id, or it would skip what its predecessor has written. */
    private int servers;

    MariaDbCluster(DatabaseHosts hosts) throws IOException {
        this.hosts = hosts;
        this.users = hosts.write("users.sql", USERS);
        this.primary = hosts.all().getFirst();
        Shell.runWithInput("", command("scripts/mariadb-install-db", "empty", Stream.of("--skip-test-db", "--force")));
        hosts.all().forEach(this::start);
        hosts.all().forEach(this::awaitStart);
        promote(primary, others(primary));
        awaitReplicas();
    }

    private List<String> command(String program, String data, Stream<String> options) {
        return Stream.concat(
                        Stream.of(
                                home.resolve(program).toString(),
                                "--no-defaults",
                                "--user=root",
                                "--basedir=" + home,
                                "--datadir=" + hosts.file(data),
                                "--innodb-buffer-pool-size=64M",
                                "--innodb-log-file-size=16M"),
                        options)
                .toList();
    }

    private void start(Host host) {
        String data = hosts.file(host.name()).toString();
        Shell.run("rm", "-rf", data);
        Shell.run("cp", "-a", hosts.file("empty").toString(), data);
        Stream<String> own = Stream.of(
                "--server-id=" + ++servers,
                "--bind-address=" + host.address(),
                "--socket=" + data + "/socket",
                "--tmpdir=" + data,
                "--init-file=" + users,
                "--loose-skip-ssl",
                "--skip-name-resolve");
        hosts.start(host, "mariadbd", command("bin/mariadbd", host.name(), Stream.concat(SETTINGS.stream(), own)));
    }

    private void awaitStart(Host host) {
        EVENTUALLY.until(() -> !query(admin(host), "select 1").isEmpty());
    }

    private List<Host> others(Host host) {
        return hosts.all().stream().filter(other -> !other.equals(host)).toList();
    }

    @Override
    public String url() {
        return "jdbc:mariadb://stock-db/stock" + OPTIONS;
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
        return new Database("stock", "jdbc:mariadb://" + host.address() + "/stock" + OPTIONS, USER, PASSWORD);
    }

    @Override
    public Database admin(Host host) {
        return new Database("", "jdbc:mariadb://" + host.address() + "/" + OPTIONS, "admin", "");
    }

    private JdbcTemplate jdbc(Host host) {
        return new JdbcTemplate(new DriverManagerDataSource(admin(host).url(), "admin", ""));
    }

    @Override
    public List<String> prepared(Host host) {
        return jdbc(host).query("xa recover", (row, number) -> row.getString("data"));
    }

    @Override
    public void switchOver(Runnable decide) {
        Host old = primary;
        Host candidate = others(old).getFirst();
        execute(admin(old), "set global read_only = ON");
        decide.run();
        assertThat(prepared(old))
                .as("the prepared branches of the read-only primary")
                .hasSizeGreaterThanOrEqualTo(FailoverLoad.PREPARED);
        lockOut(old);
        awaitApplied(candidate, value(old, LOGGED));
        execute(
                admin(old),
                "set global rpl_semi_sync_master_enabled = OFF",
                "set global gtid_slave_pos = @@gtid_binlog_pos");
        promote(candidate, others(candidate));
    }

    /** MariaDB has no offline mode. Without the lock, the services would fill their pools with read-only sessions again. */
    private void lockOut(Host host) {
        execute(admin(host), "set statement sql_log_bin = 0 for alter user " + USER + " account lock");
        EVENTUALLY.until(() -> {
            execute(admin(host), "kill user " + USER);
            return query(admin(host), "select id from information_schema.processlist where user = '" + USER + "'")
                    .isEmpty();
        });
    }

    @Override
    public void failOver(Host lost) {
        List<Host> replicas = others(lost);
        for (Host replica : replicas) {
            execute(admin(replica), "stop replica io_thread");
        }
        Host candidate = replicas.stream()
                .max(Comparator.comparingLong(
                        replica -> Long.parseLong(received(replica).replaceFirst(".*-", ""))))
                .orElseThrow();
        awaitApplied(candidate, received(candidate));
        promote(
                candidate,
                replicas.stream().filter(replica -> !replica.equals(candidate)).toList());
    }

    private String received(Host replica) {
        return String.valueOf(jdbc(replica).queryForMap("show replica status").get("Gtid_IO_Pos"));
    }

    private void awaitApplied(Host host, String position) {
        assertThat(value(host, "select master_gtid_wait('" + position + "', 60)"))
                .as(() -> host + " has applied " + position + ": " + jdbc(host).queryForList("show replica status"))
                .isEqualTo("0");
    }

    private void promote(Host candidate, List<Host> replicas) {
        primary = candidate;
        execute(admin(candidate), "stop replica", "reset replica all", "set global rpl_semi_sync_master_enabled = ON");
        replicas.forEach(this::attach);
        execute(admin(candidate), "set global read_only = OFF");
        hosts.write("hosts", "127.0.0.1 localhost\n" + candidate.address() + " stock-db\n");
    }

    private void attach(Host replica) {
        execute(
                admin(replica),
                "stop replica",
                "change master to master_host = '" + primary.address() + "', master_user = 'replicator',"
                        + " master_password = 'replicator', master_ssl = 0, master_use_gtid = slave_pos",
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
        for (Host replica : others(primary)) {
            execute(admin(replica), "set statement sql_log_bin = 0 for alter user " + USER + " account unlock");
            awaitApplied(replica, value(primary, LOGGED));
            EVENTUALLY.untilAsserted(() -> assertThat(value(replica, LOGGED))
                    .as("the last transaction of %s", replica)
                    .isEqualTo(value(primary, LOGGED)));
        }
        EVENTUALLY.until(() -> value(
                        primary,
                        "select variable_value from information_schema.global_status where variable_name = 'Rpl_semi_sync_master_clients'")
                .equals("2"));
    }

    private String value(Host host, String sql) {
        return query(admin(host), sql).getFirst();
    }
}
