package dev.concordat.verification.services;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import dev.concordat.verification.services.app.Broker;
import dev.concordat.verification.services.script.Execution;
import dev.concordat.verification.services.script.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs scripts on the services or on the monolith, and reports their effects. */
record Observer(Execution.Host host, List<Tables> tables, Broker broker, List<String> receivedEvents) {

    /** How a script has ended, and the result of each action up to then. */
    record Run(Outcome outcome, List<String> steps) {

        /** The message of a database error names the database or connection, so only the type counts. */
        String result() {
            return outcome.returned()
                    ? outcome.response()
                    : "threw " + outcome.failure().getClass().getName();
        }
    }

    Observer(Execution.Host host, List<Tables> tables, Broker broker) {
        this(host, tables, broker, new CopyOnWriteArrayList<>());
    }

    /** Creates the script's customers and runs it. */
    Run run(Script script, int firstCustomer, Runnable atEnd) {
        tables.forEach(own -> own.addCustomers(firstCustomer, Script.CUSTOMERS));
        if (script.warmCaches()) {
            read(firstCustomer);
        }
        List<String> steps = new CopyOnWriteArrayList<>();
        try {
            return new Run(
                    new Outcome(new Execution(host, firstCustomer, steps, receivedEvents).run(script, atEnd), null),
                    steps);
        } catch (Exception e) {
            return new Run(new Outcome(null, e), steps);
        }
    }

    /** Returns what a plain request reads through the caches. */
    String read(int firstCustomer) {
        try {
            return new Execution(host, firstCustomer, new ArrayList<>(), receivedEvents)
                    .run(Script.PLAIN_READS, () -> {});
        } catch (Exception e) {
            throw new IllegalStateException("a plain request failed: " + e, e);
        }
    }

    List<List<String>> rows(int firstCustomer) {
        return tables.stream().map(own -> own.rows(firstCustomer)).toList();
    }

    /** Returns the events of each request and phase, in the order in which the listener has received them. */
    Map<String, List<String>> events(int firstCustomer) {
        return bySource(receivedEvents, firstCustomer);
    }

    /** Returns the messages of each request, in the order in which the broker has received them. */
    Map<String, List<String>> messages(int firstCustomer) {
        return bySource(broker.messagesInOrder(), firstCustomer);
    }

    /** Like the rows, this includes all later scripts. */
    private static Map<String, List<String>> bySource(List<String> lines, int firstCustomer) {
        return lines.stream()
                .filter(line -> Integer.parseInt(line.substring(0, line.indexOf(' '))) >= firstCustomer)
                .map(line -> line.split(": ", 2))
                .collect(groupingBy(parts -> parts[0], TreeMap::new, mapping(parts -> parts[1], toList())));
    }
}
