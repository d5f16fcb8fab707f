package dev.concordat.verification.services.app;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Step;
import dev.concordat.verification.services.store.Item;
import dev.concordat.verification.services.store.Store;
import java.sql.Connection;
import java.util.function.Supplier;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Executes single steps on this service's database. */
record Actions(
        Service service,
        Store store,
        Reservations reservations,
        JmsTemplate jms,
        PlatformTransactionManager transactions) {

    String execute(Request request, Step step) {
        if (!request.global() && GlobalTransactionContext.current().isPresent()) {
            throw new IllegalStateException("a plain request runs in a global transaction");
        }
        Plan plan = request.plan();
        int customer = request.firstCustomer() + step.row();
        switch (step.action()) {
            case READ -> {
                return describe(plan, customer);
            }
            case PREFETCH -> describe(plan, customer);
            case INSERT -> write(plan, () -> store.insert(customer, Item.newId("inserted")));
            case DEPOSIT -> write(plan, () -> store.setBalance(customer, store.balance(customer) + 10));
            case SEND -> send(plan, step);
            case RESERVE -> reservations.reserve(customer, storable(request));
            case FIND_OR_RESERVE -> reservations.findOrReserve(customer, storable(request));
        }
        return "done";
    }

    private String describe(Plan plan, int customer) {
        Supplier<String> queries = () -> Item.describe(store.balance(customer), store.items(customer));
        return plan.has(Option.BARE_READS) ? queries.get() : read(queries);
    }

    /** The outbox stores messages with and without a local transaction differently. */
    private void send(Plan plan, Step step) {
        Runnable send = () -> jms.convertAndSend("orders", step.toString());
        if (step.customer() == 0) {
            write(plan, send);
        } else {
            send.run();
        }
    }

    /** A try takes an entity's id, as the manual advises. */
    private static Value storable(Request request) {
        return Value.of(request.plan().values(), request.plan().steps().size(), 0, () -> null);
    }

    Value argument(Request request) {
        int version = request.variant() == Repeat.OTHER_VALUE ? 1 : 0;
        return Value.of(
                request.plan().values(),
                request.plan().steps().size(),
                version,
                () -> read(() -> store.customer(request.firstCustomer() + version)));
    }

    String render(Receipt receipt) {
        return receipt.results() + (receipt.argument() == null ? "" : read(receipt.argument()::render));
    }

    void write(Plan plan, Runnable work) {
        TransactionTemplate template = new TransactionTemplate(transactions);
        if (plan.has(Option.OTHER_ISOLATION) && service.canSetIsolation()) {
            template.setIsolationLevel(
                    service.server() == Server.MARIADB
                            ? Connection.TRANSACTION_READ_COMMITTED
                            : Connection.TRANSACTION_REPEATABLE_READ);
        }
        template.executeWithoutResult(status -> work.run());
    }

    private <T> T read(Supplier<T> work) {
        TransactionTemplate template = new TransactionTemplate(transactions);
        template.setReadOnly(true);
        return template.execute(status -> work.get());
    }
}
