package dev.concordat.verification.faults;

import static dev.concordat.verification.site.SharedServers.execute;
import static dev.concordat.verification.site.SharedServers.query;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.stack.host.Shell;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** Debian's PostgreSQL and Patroni, with etcd and HAProxy on the host of the services. */
final class PatroniCluster implements ReplicatedDatabase {

    /** How the services find the primary. */
    enum Route {
        /** A URL with all hosts, and otherwise the driver's defaults. */
        HOSTS,
        /** The manual's URL, which skips a frozen host. */
        HOSTS_WITH_TIMEOUTS,
        HAPROXY
    }

    private static final ConditionFactory EVENTUALLY =
            await().atMost(Shop.LIMIT).pollInterval(Duration.ofMillis(500)).ignoreExceptions();

    private final DatabaseHosts hosts;
    private final Route route;
    private final Path data;
    private final String etcd;
    private final int proxyPort = Ports.free();
    private final Http http = new Http(Duration.ofSeconds(1));

    /** Starts the servers with Patroni's default, which is asynchronous replication. */
    PatroniCluster(DatabaseHosts hosts, Route route) throws IOException {
        this.hosts = hosts;
        this.route = route;
        this.data = Files.createDirectory(hosts.file("postgresql"));
        this.etcd = hosts.client().address() + ":" + Ports.free();
        Shell.run(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=db",
                "-keyout",
                data + "/tls.key",
                "-out",
                data + "/tls.crt");
        Shell.run("chown", "-R", "postgres:", data.toString());
        startEtcd();
        startPatroni(hosts.all().getFirst());
        EVENTUALLY.until(this::primary, Objects::nonNull);
        hosts.all().stream().skip(1).forEach(this::startPatroni);
        execute(
                admin(primary()),
                "create role " + USER + " login password '" + PASSWORD + "'",
                "create database stock owner " + USER);
        if (route == Route.HAPROXY) {
            String servers = hosts.all().stream()
                    .map(host -> "  server " + host + " " + host.address() + ":5432 check\n")
                    .collect(Collectors.joining());
            hosts.start(
                    hosts.client(),
                    "haproxy",
                    List.of(
                            "haproxy",
                            "-db",
                            "-f",
                            hosts.write("haproxy.cfg", proxyConfiguration() + servers)
                                    .toString()));
        }
        EVENTUALLY.until(() -> standbyStates().size() == 2);
    }

    private void startEtcd() {
        String peer = "http://127.0.0.1:" + Ports.free();
        hosts.start(
                hosts.client(),
                "etcd",
                List.of(
                        "etcd",
                        "--data-dir=" + hosts.file("etcd"),
                        "--listen-client-urls=http://" + etcd,
                        "--advertise-client-urls=http://" + etcd,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer));
    }

    private void startPatroni(Host host) {
        String binaries = Shell.run("sh", "-c", "ls -dv /usr/lib/postgresql/*/bin | tail -1")
                .strip();
        Path file = hosts.write(host + ".yml", configuration(host, binaries));
        hosts.start(
                host,
                "patroni",
                List.of(
                        "setpriv",
                        "--reuid=postgres",
                        "--regid=postgres",
                        "--init-groups",
                        "--reset-env",
                        "/usr/bin/patroni",
                        file.toString()));
    }

    /** The three intervals are far below Patroni's defaults, to shorten the test. */
    private String configuration(Host host, String binaries) {
        return """
            scope: shop
            name: %1$s
            restapi: {listen: "%2$s:8008", connect_address: "%2$s:8008"}
            etcd3: {host: "%3$s"}
            bootstrap:
              dcs:
                ttl: 12
                loop_wait: 2
                retry_timeout: 5
                postgresql:
                  parameters: {max_prepared_transactions: 100}
              pg_hba: [host all all all trust, host replication all all trust]
            postgresql:
              listen: "%2$s:5432"
              connect_address: "%2$s:5432"
              data_dir: %4$s/%1$s
              bin_dir: %5$s
              pgpass: %4$s/%1$s.pgpass
              basebackup: {checkpoint: fast}
              authentication:
                superuser: {username: postgres, password: postgres}
                replication: {username: replicator, password: replicator}
              parameters: {unix_socket_directories: "", ssl: "on", ssl_cert_file: %4$s/tls.crt, ssl_key_file: %4$s/tls.key}
            """.formatted(host, host.address(), etcd, data, binaries);
    }

    private String proxyConfiguration() {
        return """
            listen primary
              mode tcp
              bind 127.0.0.1:%d
              timeout connect 3s
              timeout client 30m
              timeout server 30m
              option httpchk GET /primary
              default-server port 8008 inter 1s fall 3 rise 1 on-marked-down shutdown-sessions
            """.formatted(proxyPort);
    }

    private void patronictl(String... arguments) {
        Stream<String> command =
                Stream.of("/usr/bin/patronictl", "-c", hosts.file("db1.yml").toString());
        Shell.run(Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
    }

    /** Both standbys are synchronous, so that the test can switch over to either. */
    void replicateSynchronously() {
        patronictl(
                "edit-config",
                "--force",
                "-s",
                "synchronous_mode=true",
                "-s",
                "synchronous_mode_strict=true",
                "-s",
                "synchronous_node_count=2");
        awaitReplicas();
    }

    /** The driver tries the hosts in order, so it is hardest for it to lose the first one. */
    @Override
    public String url() {
        String all = hosts.all().stream()
                .map(Host::address)
                .collect(Collectors.joining(",", "jdbc:postgresql://", "/stock?targetServerType=primary"));
        return switch (route) {
            case HOSTS -> all;
            case HOSTS_WITH_TIMEOUTS -> all + "&connectTimeout=2&sslmode=require&sslResponseTimeout=2000";
            case HAPROXY -> "jdbc:postgresql://127.0.0.1:" + proxyPort + "/stock";
        };
    }

    @Override
    public List<String> jvmOptions() {
        return List.of();
    }

    @Override
    public Host primary() {
        return hosts.all().stream()
                .filter(host -> hasRole(host, "primary"))
                .findFirst()
                .orElseThrow();
    }

    private boolean hasRole(Host host, String role) {
        return http.sendAsync("GET", URI.create("http://" + host.address() + ":8008/" + role))
                .handle((response, failure) -> failure == null && response.statusCode() == 200)
                .join();
    }

    @Override
    public Database on(Host host) {
        return new Database("stock", "jdbc:postgresql://" + host.address() + "/stock", USER, PASSWORD);
    }

    @Override
    public Database admin(Host host) {
        return new Database("postgres", "jdbc:postgresql://" + host.address() + "/postgres", "postgres", "postgres");
    }

    @Override
    public List<String> prepared(Host host) {
        return query(admin(host), "select gid from pg_prepared_xacts");
    }

    @Override
    public void switchOver(Runnable decide) {
        Host old = primary();
        switchTo(hosts.all().stream()
                .filter(host -> !host.equals(old))
                .findFirst()
                .orElseThrow());
        decide.run();
    }

    private void switchTo(Host candidate) {
        patronictl("switchover", "--force", "--leader", primary().name(), "--candidate", candidate.name());
        EVENTUALLY.until(this::primary, candidate::equals);
    }

    /** Makes the first host of the URL the primary again. */
    void switchBack() {
        if (!primary().equals(hosts.all().getFirst())) {
            switchTo(hosts.all().getFirst());
            awaitReplicas();
        }
    }

    @Override
    public void failOver(Host lost) {
        EVENTUALLY.until(() -> hosts.all().stream().anyMatch(host -> !host.equals(lost) && hasRole(host, "primary")));
    }

    @Override
    public void rebuild(Host host) {
        Shell.run("rm", "-rf", data.resolve(host.name()).toString());
        startPatroni(host);
    }

    @Override
    public void awaitReplicas() {
        EVENTUALLY.until(() -> standbyStates().equals(List.of("sync", "sync"))
                && hosts.all().stream()
                                .filter(host -> hasRole(host, "synchronous"))
                                .count()
                        == 2);
    }

    private List<String> standbyStates() {
        return query(admin(primary()), "select sync_state from pg_stat_replication where state = 'streaming'");
    }
}
