package dev.concordat.verification.services;

import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import dev.concordat.verification.services.app.Request;
import dev.concordat.verification.services.app.Surroundings;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.services.plan.Step;
import dev.concordat.verification.support.Database;
import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A service deployed as a caller and a callee, with their databases, a coordinator and the {@link Reference}. */
final class Deployment {

    final Service service;
    final InMemoryCoordinator coordinator;
    final Callee callee;
    final Reference reference;

    private final Surroundings surroundings = new Surroundings();
    private final List<Tables> tables;
    private final Instance caller;
    private final Sender sender;
    private int firstCustomer;

    Deployment(Service service, Resources resources) throws IOException, SQLException {
        this.service = service;
        tables = List.of(resources.add(new Tables(service.server())), resources.add(new Tables(service.server())));
        coordinator = resources.add(new InMemoryCoordinator("concordat"));
        caller = resources.add(start("caller", tables.getFirst(), tables.getFirst().database, coordinator.url()));
        callee = resources.add(new Callee(
                tables.getLast().database,
                coordinator.url(),
                surroundings,
                (route, url) -> start("callee", tables.getLast(), route, url)));
        callee.restart();
        sender = resources.add(new Sender(surroundings));
        reference = new Reference(service, resources);
    }

    private Instance start(String name, Tables own, Database route, URI coordinatorUrl) throws SQLException {
        int smallPool = service.has(Setting.EARLY_PREPARE) ? 2 : 3;
        return new Instance(
                service,
                surroundings,
                own,
                route,
                service.has(Setting.SMALL_POOL) ? smallPool : 5,
                "spring.application.name=" + name,
                "concordat.coordinator.urls=" + coordinatorUrl);
    }

    /** Creates the customers of the next plan, and returns the first id. */
    int addCustomers() {
        firstCustomer += 2 * Step.CUSTOMERS;
        tables.getFirst().addCustomers(firstCustomer, Step.CUSTOMERS);
        tables.getLast().addCustomers(firstCustomer + Step.CUSTOMERS, Step.CUSTOMERS);
        surroundings.broker.clear();
        reference.addCustomers(firstCustomer);
        return firstCustomer;
    }

    CompletableFuture<Outcome> send(Plan plan, Repeat variant, Request.Hooks hooks) {
        return sender.start(caller, new Request(plan, firstCustomer, variant, true, hooks));
    }

    /** Runs a plan without a global transaction. */
    String sendPlain(Plan plan) {
        return sender.send(caller, new Request(plan, firstCustomer, Repeat.NONE, false, Request.Hooks.NONE));
    }

    /** Waits until the coordinator and the databases have nothing left to finish, which also frees all locks. */
    void settle() {
        settle(coordinator, tables);
    }

    static void settle(InMemoryCoordinator coordinator, List<Tables> tables) {
        Background.awaitNone(() -> coordinator.transactions().views().stream()
                .filter(view -> !Set.of("committed", "aborted").contains(view.status()))
                .toList());
        tables.forEach(own -> Background.awaitNone(own::unfinished));
    }

    Effects effects() {
        return new Effects(
                tables.stream().flatMap(own -> own.rows(firstCustomer).stream()).toList(),
                surroundings.broker.messages());
    }

    void assertConnectionsClean(String after) {
        Background.await("the check of connections and row locks", Background.supply(() -> {
            caller.assertPoolUnchanged(after);
            callee.instance().assertPoolUnchanged(after);
            tables.forEach(own -> own.awaitUnlocked(firstCustomer));
            return true;
        }));
    }
}
