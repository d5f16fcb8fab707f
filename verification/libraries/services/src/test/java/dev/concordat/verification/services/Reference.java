package dev.concordat.verification.services;

import dev.concordat.verification.services.app.Request;
import dev.concordat.verification.services.app.Surroundings;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Step;
import java.sql.SQLException;

/** The same service with {@code concordat.enabled=false}. It is its own callee, and runs only the requests that committed. */
final class Reference {

    private final Surroundings surroundings = new Surroundings();
    private final Tables tables;
    private final Instance instance;
    private final Sender sender;

    Reference(Service service, Resources resources) throws SQLException {
        tables = resources.add(new Tables(service.server()));
        instance = resources.add(
                new Instance(service, surroundings, tables, tables.database, 3, "concordat.enabled=false"));
        instance.endStartupTransaction();
        sender = resources.add(new Sender(surroundings));
        surroundings.setCalleePort(instance.port());
    }

    void addCustomers(int first) {
        tables.addCustomers(first, 2 * Step.CUSTOMERS);
        surroundings.broker.clear();
    }

    String run(Plan plan, int first, Repeat variant) {
        return sender.send(instance, new Request(plan.withoutFault(), first, variant, true, Request.Hooks.NONE));
    }

    Effects effects(int first) {
        return new Effects(tables.rows(first), surroundings.broker.messages());
    }
}
