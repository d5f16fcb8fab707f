package dev.concordat.verification.services.script;

import dev.concordat.verification.services.script.Operation.Block;
import dev.concordat.verification.services.script.Operation.Boundary;
import dev.concordat.verification.services.script.Operation.Call;
import dev.concordat.verification.services.script.Operation.Edit;
import dev.concordat.verification.services.script.Operation.Single;
import dev.concordat.verification.services.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * One run of a script. The services and the monolith differ only in their {@link Host}.
 *
 * @param firstCustomer the id of the first of the script's customers, which also labels its events and messages
 * @param steps receives the result of each action, so that a failed script can be compared too
 * @param events receives a line whenever a listener runs after the outcome
 */
public record Execution(Host host, int firstCustomer, List<String> steps, List<String> events) {

    /** Connects the services. */
    public interface Host {
        ServiceBeans beans(int service);

        /** Runs the handler of a request that comes from outside. */
        String request(int service, Callable<String> handler) throws Exception;

        /** Runs a handler in service {@code to}, and returns its result or throws its exception. */
        String call(int from, int to, Callable<String> handler) throws Exception;
    }

    public static final class PlannedException extends RuntimeException {}

    public static final class PlannedCheckedException extends Exception {}

    /** Runs the script, and {@code atEnd} as the last statement of its method. */
    public String run(Script script, Runnable atEnd) throws Exception {
        int service = script.initiator();
        return host.request(
                service,
                () -> within(service, script.method().boundary(), () -> {
                    try {
                        return run(service, "", script.method().body());
                    } finally {
                        atEnd.run();
                    }
                }));
    }

    /** {@code request} identifies the current request by the calls that led to it. */
    private String run(int service, String request, List<Operation> body) throws Exception {
        List<String> results = new ArrayList<>();
        for (Operation operation : body) {
            results.add(
                    switch (operation) {
                        case Block block ->
                            within(service, block.boundary(), () -> run(service, request, block.body()));
                        case Call call -> {
                            String nested = request + "/" + steps.size();
                            yield host.call(service, call.service(), () -> run(call.service(), nested, call.body()));
                        }
                        case Edit edit -> edit(service, request, edit);
                        case Single single -> {
                            String result = execute(service, request, single).toString();
                            steps.add(single + "=" + result);
                            yield result;
                        }
                    });
        }
        return results.toString();
    }

    private String edit(int service, String request, Edit edit) throws Exception {
        int customer = firstCustomer + edit.customer();
        String item = edit.value() + "#" + customer;
        Store.Loaded loaded = host.beans(service).store().load(customer);
        steps.add("changed=" + loaded.change(edit.value(), "before " + item));
        String result = run(service, request, edit.body());
        steps.add("changed again=" + loaded.change(edit.value(), "after " + item));
        return result;
    }

    private String within(int service, Boundary boundary, Callable<String> body) throws Exception {
        Boundaries methods = host.beans(service).boundaries();
        return switch (boundary) {
            case NONE -> body.call();
            case TRANSACTIONAL -> methods.transactional(body);
            case READ_ONLY -> methods.readOnly(body);
            case SUPPORTS -> methods.supports(body);
            case GLOBAL_AND_SUPPORTS -> methods.globalAndSupports(body);
            case GLOBAL -> methods.global(body);
            case GLOBAL_AND_TRANSACTIONAL -> methods.globalAndTransactional(body);
        };
    }

    private Object execute(int service, String request, Single single) throws PlannedCheckedException {
        ServiceBeans beans = host.beans(service);
        int customer = firstCustomer + single.customer();
        int value = single.value();
        String item = value + "#" + customer;
        String source = firstCustomer + " service " + service + request;
        return switch (single.action()) {
            case READ_BALANCE -> beans.store().balance(customer);
            case READ_ITEMS -> beans.store().items(customer).stream().sorted().toList();
            case READ_CACHED -> beans.balances().cached(customer);
            case DEPOSIT -> beans.balances().deposit(customer, value);
            case DEPOSIT_AND_EVICT -> beans.balances().depositAndEvict(customer, value);
            case DEPOSIT_AND_PUT -> beans.balances().depositAndPut(customer, value);
            case DEPOSIT_IN_BULK -> done(() -> beans.store().depositInBulk(customer, value));
            case INSERT -> done(() -> beans.store().insert(customer, item));
            case DELETE -> done(() -> beans.store().delete(item));
            case PUBLISH ->
                done(() -> beans.events()
                        .publishEvent(
                                new Listeners.Published(phase -> events.add(source + " " + phase + ": " + value))));
            case AUDIT ->
                done(() -> beans.events()
                        .publishEvent(new Listeners.Audited(() -> beans.boundaries()
                                .transactional(() -> done(() -> beans.store().insert(customer, item))))));
            case SEND -> done(() -> beans.jms().convertAndSend("orders", source + ": " + value));
            case THROW_UNCHECKED -> throw new PlannedException();
            case THROW_CHECKED -> throw new PlannedCheckedException();
        };
    }

    private static String done(Runnable action) {
        action.run();
        return "done";
    }
}
