package dev.concordat.verification.services.script;

import dev.concordat.verification.services.script.Operation.Action;
import dev.concordat.verification.services.script.Operation.Block;
import dev.concordat.verification.services.script.Operation.Boundary;
import dev.concordat.verification.services.script.Operation.Call;
import dev.concordat.verification.services.script.Operation.Edit;
import dev.concordat.verification.services.script.Operation.Single;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A sequential plan for three services, in which every failure propagates.
 *
 * @param initiator the service that receives the request
 * @param method what that service executes
 * @param warmCaches whether a plain request fills the caches beforehand
 * @param bystander whether a plain request fills the caches directly before the method ends
 */
public record Script(int initiator, Block method, boolean warmCaches, boolean bystander) {

    public static final int SERVICES = 3;

    /** The number of customers that a script has in each database. Those without a constant have no special role. */
    public static final int CUSTOMERS = 5;

    /** Its balance is cached, so every change of it evicts or puts. */
    public static final int CACHED_CUSTOMER = 2;

    /** Used by a call that comes back to a service which has a persistence context open. */
    static final int CALLBACK_CUSTOMER = 3;

    /** Written by the listener that runs before the commit, and never read. */
    static final int AUDIT_CUSTOMER = 4;

    /** Reads the customers through all caches, without a global transaction. */
    public static final Script PLAIN_READS = new Script(
            0,
            new Block(
                    Boundary.NONE,
                    List.of(
                            readCustomers(),
                            new Call(1, List.of(readCustomers())),
                            new Call(2, List.of(readCustomers())))),
            false,
            false);

    private static Block readCustomers() {
        List<Operation> reads = new ArrayList<>(List.of(new Single(Action.READ_CACHED, CACHED_CUSTOMER, 0)));
        for (int customer = 0; customer < AUDIT_CUSTOMER; customer++) {
            reads.add(new Single(Action.READ_BALANCE, customer, 0));
            reads.add(new Single(Action.READ_ITEMS, customer, 0));
        }
        return new Block(Boundary.READ_ONLY, reads);
    }

    /** Returns the scripts that lack one option or operation of this one. */
    public Stream<Script> simpler() {
        return Stream.concat(
                        Stream.of(
                                new Script(initiator, method, false, bystander),
                                new Script(initiator, method, warmCaches, false)),
                        shorter(method.body())
                                .map(body -> new Script(
                                        initiator, new Block(method.boundary(), body), warmCaches, bystander)))
                .filter(script -> !script.equals(this));
    }

    private static Stream<List<Operation>> shorter(List<Operation> body) {
        return IntStream.range(0, body.size())
                .boxed()
                .flatMap(index -> replacements(body.get(index)).map(replacement -> {
                    List<Operation> changed = new ArrayList<>(body.subList(0, index));
                    changed.addAll(replacement);
                    changed.addAll(body.subList(index + 1, body.size()));
                    return changed;
                }));
    }

    private static Stream<List<Operation>> replacements(Operation operation) {
        Stream<Operation> smaller = switch (operation) {
            case Single single -> Stream.of();
            case Block block -> shorter(block.body()).map(body -> new Block(block.boundary(), body));
            case Edit edit -> shorter(edit.body()).map(body -> new Edit(edit.customer(), edit.value(), body));
            case Call call -> shorter(call.body()).map(body -> new Call(call.service(), body));
        };
        return Stream.concat(Stream.of(List.of()), smaller.map(List::of));
    }

    @Override
    public String toString() {
        return "service " + initiator + " " + method + (warmCaches ? " with warm caches" : "")
                + (bystander ? " with a bystander" : "");
    }
}
