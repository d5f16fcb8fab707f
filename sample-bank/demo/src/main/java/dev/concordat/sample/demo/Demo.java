package dev.concordat.sample.demo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * Runs the demo and keeps serving until Ctrl-C, or until the parent process ends. Exits with 0 if the audit is clean,
 * and with 1 if it is not or if a process could not be started.
 */
final class Demo {

    private final DemoSettings settings;
    private final Terminal terminal;

    private Demo(DemoSettings settings, Terminal terminal) {
        this.settings = settings;
        this.terminal = terminal;
    }

    public static void main(String[] arguments) {
        ProcessHandle.current().parent().ifPresent(Demo::exitWithParent);
        Terminal terminal = Terminal.ofThisProcess();
        int code = 1;
        try {
            code = new Demo(DemoSettings.fromSystemProperties(), terminal).run();
        } catch (IllegalStateException | UncheckedIOException e) {
            terminal.line(terminal.red(String.valueOf(e.getMessage())));
        }
        System.exit(code);
    }

    /** Exits when the parent exits, because Maven may be killed without a chance to signal this process. */
    private static void exitWithParent(ProcessHandle parent) {
        Thread.ofPlatform().daemon().name("parent").start(() -> {
            parent.onExit().join();
            System.exit(1);
        });
    }

    private int run() {
        List<String> portConflicts = settings.portConflicts();
        if (!portConflicts.isEmpty()) {
            portConflicts.forEach(terminal::line);
            return 1;
        }
        prepareLogs();
        terminal.heading("Concordat: atomic money transfers between two databases");
        terminal.line(terminal.dim("Output of each process: " + settings.logs()));
        terminal.line("");
        Deployment deployment = start();
        boolean clean = new DemoScenario(deployment, settings, terminal).run();
        if (!settings.exit()) {
            serve(deployment);
        }
        // Shutdown hooks run concurrently, so MariaDB's would stop it before the services.
        deployment.close();
        return clean ? 0 : 1;
    }

    private Deployment start() {
        Stopwatch watch = new Stopwatch();
        terminal.line(terminal.dim("Starting the databases, the coordinators and the services"));
        Deployment deployment = new Deployment(settings);
        Runtime.getRuntime().addShutdownHook(new Thread(deployment::close, "end of the demo"));
        var ports = settings.ports();
        printStarted("PostgreSQL, durable", "127.0.0.1:" + deployment.postgresPort(), watch);
        if (!settings.onMariaDb().isEmpty()) {
            printStarted("MariaDB, durable", "for " + String.join(", ", settings.onMariaDb()), watch);
        }
        deployment.servers().forEach(Server::start);
        deployment.coordinators().forEach(Server::awaitReady);
        printStarted("3 coordinators", "http://127.0.0.1:" + joinPorts(ports.coordinators()), watch);
        deployment.servers().forEach(Server::awaitReady);
        printStarted(
                "2 banks, transfers",
                "http://127.0.0.1:" + joinPorts(List.of(ports.bankA(), ports.bankB(), ports.transfer())),
                watch);
        return deployment;
    }

    private void printStarted(String component, String location, Stopwatch watch) {
        terminal.line("%-20s %-34s %s".formatted(component, location, terminal.dim(watch.lap())));
    }

    private void serve(Deployment deployment) {
        String transfer = deployment.transfer().url().toString();
        terminal.heading("Still running. Try these commands, and stop the demo with Ctrl-C:");
        terminal.line("curl -i " + transfer + "/transfers -H 'Content-Type: application/json' \\");
        terminal.line("     -d '{\"from\":\"bank-a/7\",\"to\":\"bank-b/12\",\"amount\":\"10.00\"}'");
        terminal.line("curl " + deployment.bankA().url() + "/accounts/7");
        terminal.line("curl " + transfer + "/total");
        terminal.line("curl " + transfer + "/audit");
        String coordinator = deployment.coordinators().getFirst().url().toString();
        terminal.line("curl '" + coordinator + "/v1/transactions?limit=1'");
        terminal.line("curl " + coordinator + "/v1/cluster");
        terminal.heading("The same transfer without the transfer service, as a plain REST caller (needs jq):");
        printPlainTransfer(coordinator, deployment);
        terminal.line("");
        terminal.line("Web console: " + coordinator + "/console");
        terminal.line("");
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void printPlainTransfer(String coordinator, Deployment deployment) {
        """
        begun=$(curl -sS -X POST %1$s/v1/transactions)
        context="Concordat-Transaction: $(jq -r .context <<<"$begun")"
        json='Content-Type: application/json'
        curl -sS -H "$context" -H "$json" -d '{"amount":"-10.00"}' %2$s/accounts/7/entries
        curl -sS -H "$context" -H "$json" -d '{"amount":"10.00"}' %3$s/accounts/12/entries
        curl -sS -H "$json" -d '{"calls":2}' %1$s/v1/transactions/$(jq -r .transaction <<<"$begun")/commit
        """.formatted(coordinator, deployment.bankA().url(), deployment.bankB().url())
                .lines()
                .forEach(terminal::line);
    }

    /** Creates the directory for the logs, and deletes those of the previous run. */
    private void prepareLogs() {
        try (Stream<Path> logs = Files.list(Files.createDirectories(settings.logs()))) {
            for (Path log :
                    logs.filter(file -> file.toString().endsWith(".log")).toList()) {
                Files.delete(log);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String joinPorts(List<Integer> ports) {
        return String.join(", ", ports.stream().map(String::valueOf).toList());
    }
}
