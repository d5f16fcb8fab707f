package dev.concordat.verification.probe;

import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.Step.Boundary;
import dev.concordat.verification.probe.Step.Client;
import dev.concordat.verification.probe.Step.End;
import dev.concordat.verification.probe.Step.Handler;
import dev.concordat.verification.probe.Step.NetworkFault;
import dev.concordat.verification.probe.Step.Response;
import dev.concordat.verification.probe.Step.Scope;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Step.WriteMethod;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Generates a plan for the ticket shop from a seed. A failure is caught only at a call or a global scope. Not thread-safe. */
final class TicketPlans {

    private static final int MAX_CALL_DEPTH = 2;

    private static final List<TicketOperation> TRIES = List.of(
            TicketOperation.RESERVE,
            TicketOperation.RESERVE_WITH_INVOICE,
            TicketOperation.AUTHORIZE,
            TicketOperation.CHARGE);
    private static final List<TicketOperation> CREDITS = List.of(
            TicketOperation.CREDIT_UNDER_TRANSACTION_LOCK,
            TicketOperation.TRY_UNDER_TRANSACTION_LOCK,
            TicketOperation.CREDIT_UNDER_REGISTRY_LOCK);

    private final long seed;
    private final SplittableRandom random;
    private final boolean conversation;
    private final Set<TicketOperation> credited = EnumSet.noneOf(TicketOperation.class);
    private int drafts;

    TicketPlans(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.conversation = oneIn(5);
    }

    Plan generate() {
        return new Plan(
                seed, upTo(4, () -> step(Service.SHOP, 0)), oneIn(2), conversation, oneIn(4) ? End.THROW : End.RETURN);
    }

    private Step step(Service service, int depth) {
        return switch (random.nextInt(depth < MAX_CALL_DEPTH ? 11 : 8)) {
            case 0 -> write();
            case 1 -> tryOrMessage();
            case 2, 3 ->
                new Step.Ticketing(
                        TicketOperation.PAY, seed + "/" + drafts++, upTo(2, () -> whileTicketIsUnsaved(depth)));
            case 4 ->
                new Step.Local(
                        Store.DEFAULT,
                        Boundary.REQUIRED,
                        upTo(3, this::inLocalTransaction),
                        oneIn(10) ? End.THROW : End.RETURN,
                        false);
            case 5, 6, 7 -> credit(service);
            default -> call(depth);
        };
    }

    private Step call(int depth) {
        Service callee = oneIn(4) ? Service.SHOP : Service.STOCK;
        return new Step.Call(
                callee,
                Client.REST_CLIENT,
                oneIn(10) ? any(List.of(NetworkFault.RESPONSE_LOST, NetworkFault.BAD_GATEWAY)) : NetworkFault.DIRECT,
                Handler.PLAIN,
                upTo(2, () -> step(callee, depth + 1)),
                oneIn(8) ? Response.CONFLICT : Response.DONE,
                !oneIn(3));
    }

    /** Generates work that commits by itself, and so must not flush the request's persistence context. */
    private Step whileTicketIsUnsaved(int depth) {
        if (oneIn(6)) {
            return new Step.SeparateScope(
                    oneIn(2) ? Scope.REQUIRES_NEW : Scope.NOT_SUPPORTED,
                    List.of(operation(TicketOperation.SELL)),
                    false);
        }
        // In a called service, an outermost REQUIRES_NEW is a branch.
        return depth == 0 && oneIn(5) ? operation(TicketOperation.GIVE_AWAY) : tryOrMessage();
    }

    private Step inLocalTransaction() {
        return switch (random.nextInt(6)) {
            case 0 -> operation(TicketOperation.GIVE_AWAY);
            case 1 -> new Step.Write(Store.DEFAULT, WriteMethod.MESSAGE);
            case 2, 3 -> operation(any(TRIES));
            default -> write();
        };
    }

    private Step write() {
        return operation(oneIn(2) ? TicketOperation.SELL : TicketOperation.INVOICE);
    }

    private Step tryOrMessage() {
        if (oneIn(5)) {
            return new Step.Write(Store.DEFAULT, WriteMethod.LONE_MESSAGE);
        }
        return operation(oneIn(15) ? TicketOperation.RESERVE_SOLD_OUT : any(TRIES));
    }

    /**
     * A second credit of one account would wait for the prepared row of the first. A conversation on MariaDB reads from
     * the snapshot of its first query, which may be older than the lock.
     */
    private Step credit(Service service) {
        TicketOperation credit = any(CREDITS);
        boolean hasSnapshot = conversation && MixedServers.isMariaDb(new Place(service, Store.DEFAULT));
        return !hasSnapshot && credited.add(credit) ? operation(credit) : write();
    }

    private static Step operation(TicketOperation operation) {
        return new Step.Ticketing(operation, "", List.of());
    }

    private List<Step> upTo(int most, Supplier<Step> step) {
        return Stream.generate(step).limit(random.nextInt(1, most + 1)).toList();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }
}
