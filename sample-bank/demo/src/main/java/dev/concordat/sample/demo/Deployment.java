package dev.concordat.sample.demo;

import static dev.concordat.sample.database.SamplePostgres.LOGIN;

import dev.concordat.sample.database.SamplePostgres;
import dev.concordat.sample.driver.BankLedgers;
import dev.concordat.sample.driver.BuiltJar;
import dev.concordat.sample.driver.EffectAudit;
import dev.concordat.sample.driver.ServiceArguments;
import dev.concordat.sample.driver.ServiceDatabase;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The demo's processes: the database servers, three coordinators, two banks and the transfer service. */
final class Deployment implements AutoCloseable {

    private final DemoSettings settings;
    private final Path data = Watchdog.createDirectory();
    private final SamplePostgres postgres;
    private final @Nullable MariaDb mariaDb;
    private final List<Server> coordinators;
    private final Server bankA;
    private final Server bankB;
    private final Server transfer;
    private final BankLedgers ledgers;

    /** Starts the database servers. The caller starts the {@link #servers}. */
    Deployment(DemoSettings settings) {
        this.settings = settings;
        DemoSettings.Ports ports = settings.ports();
        postgres = SamplePostgres.start(
                ports.postgres(), data.resolve("postgres"), settings.logs().resolve("postgres.log"));
        mariaDb = settings.onMariaDb().isEmpty()
                ? null
                : MariaDb.start(
                        settings.onMariaDb().stream()
                                .map(Deployment::databaseName)
                                .toList(),
                        data);
        ServiceDatabase databaseA = database("bank-a");
        ServiceDatabase databaseB = database("bank-b");
        ServiceDatabase transfers = database("transfer");
        ledgers = new BankLedgers(List.of(databaseA, databaseB), transfers);

        coordinators = IntStream.range(0, ports.coordinators().size())
                .mapToObj(this::coordinator)
                .toList();
        var arguments = new ServiceArguments(
                coordinators.stream().map(Server::url).toList(),
                UUID.randomUUID().toString());
        URI urlA = url(ports.bankA());
        URI urlB = url(ports.bankB());
        URI transferUrl = url(ports.transfer());
        bankA = server("bank-a", urlA, BuiltJar.BANK, arguments.bank("bank-a", urlA, databaseA));
        bankB = server("bank-b", urlB, BuiltJar.BANK, arguments.bank("bank-b", urlB, databaseB));
        transfer = server(
                "transfer",
                transferUrl,
                BuiltJar.TRANSFER,
                arguments.transfer(transferUrl, transfers, urlA, urlB, data.resolve("transfer")));
    }

    int postgresPort() {
        return postgres.port();
    }

    List<Server> coordinators() {
        return coordinators;
    }

    Server bankA() {
        return bankA;
    }

    Server bankB() {
        return bankB;
    }

    Server transfer() {
        return transfer;
    }

    /** Returns the coordinators and the services. */
    List<Server> servers() {
        return Stream.concat(coordinators.stream(), Stream.of(bankA, bankB, transfer))
                .toList();
    }

    BankLedgers ledgers() {
        return ledgers;
    }

    /** Shuts the processes down gracefully. The {@link Watchdog} kills any that take too long. */
    @Override
    public void close() {
        servers().reversed().stream().map(Server::stop).toList().forEach(CompletableFuture::join);
        postgres.close();
    }

    private ServiceDatabase database(String service) {
        String name = databaseName(service);
        String url = mariaDb != null && settings.onMariaDb().contains(service)
                ? mariaDb.url(name)
                : postgres.createDatabase(name);
        return new ServiceDatabase(name, url, LOGIN, LOGIN);
    }

    private Server coordinator(int index) {
        List<Integer> raft = settings.ports().raft();
        String members = IntStream.range(0, raft.size())
                .mapToObj(member -> nodeId(member) + "=127.0.0.1:" + raft.get(member))
                .collect(Collectors.joining(","));
        String id = nodeId(index);
        URI url = url(settings.ports().coordinators().get(index));
        return server(
                id,
                url,
                BuiltJar.COORDINATOR,
                List.of(
                        "--server.port=" + url.getPort(),
                        "--concordat.url=" + url,
                        "--concordat.node-id=" + id,
                        "--concordat.data-dir=" + data.resolve(id),
                        "--concordat.raft.address=127.0.0.1:" + raft.get(index),
                        "--concordat.raft.members=" + members));
    }

    private Server server(String name, URI url, BuiltJar jar, List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(EffectAudit.ENABLED.getOrDefault(name, List.of()));
        return new Server(name, url, jar.in(settings.repository()), all, settings.logs(), data);
    }

    private static String nodeId(int index) {
        return "n" + (index + 1);
    }

    private static String databaseName(String service) {
        return service.replace('-', '_');
    }

    private static URI url(int port) {
        return URI.create("http://127.0.0.1:" + port);
    }
}
