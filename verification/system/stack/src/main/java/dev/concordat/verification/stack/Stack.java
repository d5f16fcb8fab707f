package dev.concordat.verification.stack;

import dev.concordat.sample.driver.BankLedgers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalMySql;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.Ports;
import dev.concordat.verification.support.PostgresSite;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sample deployment: database servers, coordinators, two banks and the transfer service, as processes on the loopback
 * address. When this JVM exits, for any reason, they are killed and their data is deleted. Their logs are kept.
 */
public final class Stack implements AutoCloseable {

    private final ProcessReaper reaper;
    private final StackPlan plan;
    private final Path data;
    private final LocalPostgres postgres;
    private final @Nullable LocalMySql mariaDb;
    private final List<JavaProcess> coordinators;
    private final List<JavaProcess> services;
    private final List<Database> bankDatabases;
    private final Database transferDatabase;

    private Stack(StackPlan plan, Path data, LocalPostgres postgres, Set<String> onMariaDb) {
        this.plan = plan;
        this.data = data;
        this.reaper = ProcessReaper.start(data);
        this.postgres = postgres;
        LocalMySql other = onMariaDb.isEmpty() ? null : LocalMySql.start();
        this.mariaDb = other;
        Function<String, Database> database = service -> other != null && onMariaDb.contains(service)
                ? other.createDatabase(service.replace('-', '_'))
                : postgres.createDatabase(service.replace('-', '_'));
        this.bankDatabases = List.of(database.apply("bank-a"), database.apply("bank-b"));
        this.transferDatabase = database.apply("transfer");
        Commands commands = new Commands(plan, data);
        this.coordinators = IntStream.range(0, plan.ports().coordinators().size())
                .mapToObj(index -> process(commands.coordinator(index)))
                .toList();
        this.services = List.of(
                process(commands.bank("bank-a", plan.ports().bankA(), bankDatabases.getFirst())),
                process(commands.bank("bank-b", plan.ports().bankB(), bankDatabases.getLast())),
                process(commands.transfer(transferDatabase)));
    }

    /** Creates the stack and starts only PostgreSQL. */
    public static Stack prepare(StackPlan plan) {
        return prepare(plan, PostgresSite.local(plan.ports().postgres()));
    }

    /** Creates the stack and starts only PostgreSQL, at the given site. */
    public static Stack prepare(StackPlan plan, PostgresSite postgres) {
        return prepare(plan, postgres, Set.of());
    }

    /** Creates the stack and starts only the database servers. The named services get their database on MariaDB. */
    public static Stack prepare(StackPlan plan, Set<String> onMariaDb) {
        return prepare(plan, PostgresSite.local(plan.ports().postgres()), onMariaDb);
    }

    /** Like {@link #prepare(StackPlan, Set)}, with PostgreSQL at the given site. */
    public static Stack prepare(StackPlan plan, PostgresSite postgres, Set<String> onMariaDb) {
        try {
            return new Stack(
                    plan, Files.createTempDirectory("concordat-stack-"), LocalPostgres.start(postgres), onMariaDb);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the coordinators in parallel and waits until all are ready. */
    public void startCoordinators() {
        startAll(coordinators);
    }

    /** Starts the banks and the transfer service in parallel and waits until all are ready. */
    public void startServices() {
        startAll(services);
    }

    /** Returns the coordinators, ordered by node id. */
    public List<JavaProcess> coordinators() {
        return coordinators;
    }

    public JavaProcess bankA() {
        return services.getFirst();
    }

    public JavaProcess bankB() {
        return services.get(1);
    }

    public JavaProcess transfer() {
        return services.getLast();
    }

    public LocalPostgres postgres() {
        return postgres;
    }

    /** Returns the MariaDB server, if a service uses one. */
    public Optional<LocalMySql> mariaDb() {
        return Optional.ofNullable(mariaDb);
    }

    /** Returns the databases of the banks and of the transfer service. */
    List<Database> databases() {
        return List.of(bankDatabase(0), bankDatabase(1), transferDatabase);
    }

    /** Returns the database of bank-a (0) or bank-b (1). */
    public Database bankDatabase(int bank) {
        return bankDatabases.get(bank);
    }

    /** Starts another instance of the transfer service, with further arguments, and waits until it is ready. The caller stops it. */
    public JavaProcess startTransferInstance(List<String> arguments) {
        StackPorts basePorts = plan.ports();
        StackPorts ports = new StackPorts(
                basePorts.coordinators(),
                basePorts.raft(),
                Ports.free(),
                basePorts.bankA(),
                basePorts.bankB(),
                basePorts.postgres());
        StackPlan other = new StackPlan(plan.repository(), plan.logs(), ports, Map.of("transfer", arguments));
        JavaProcess instance = new JavaProcess(
                new Commands(other, data).transfer(transferDatabase),
                plan.logs().resolve("transfer-" + ports.transfer() + ".log"),
                reaper);
        startAll(List.of(instance));
        return instance;
    }

    /** Returns the root of the built source tree. */
    Path repository() {
        return plan.repository();
    }

    /** Returns a reader for the services' databases. */
    public BankLedgers ledgers() {
        return SampleDatabases.ledgers(bankDatabases, transferDatabase);
    }

    /** Returns the data directory of a coordinator. */
    public Path dataDirectory(JavaProcess coordinator) {
        return data.resolve(coordinator.name());
    }

    /** Returns the directory with one log file per process. */
    public Path logs() {
        return plan.logs();
    }

    /** Returns the coordinator and service processes, in start order. */
    public List<JavaProcess> processes() {
        return Stream.of(coordinators, services).flatMap(List::stream).toList();
    }

    /** Stops all processes, services first, and deletes their data. */
    @Override
    public void close() {
        services.forEach(JavaProcess::terminate);
        coordinators.forEach(JavaProcess::terminate);
        List<JavaProcess> stillRunning = new ArrayList<>(processes());
        stillRunning.removeIf(process -> !process.isAlive());
        stillRunning.forEach(JavaProcess::stop);
        postgres.close();
        if (mariaDb != null) {
            mariaDb.close();
        }
        reaper.close();
    }

    private JavaProcess process(JavaProcess.Command command) {
        return new JavaProcess(command, plan.logs().resolve(command.name() + ".log"), reaper);
    }

    private static void startAll(List<JavaProcess> processes) {
        processes.forEach(JavaProcess::start);
        processes.forEach(JavaProcess::awaitReady);
    }
}
