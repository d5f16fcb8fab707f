package dev.concordat.verification.services.script;

import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.script.Operation.Action;
import dev.concordat.verification.services.script.Operation.Block;
import dev.concordat.verification.services.script.Operation.Boundary;
import dev.concordat.verification.services.script.Operation.Call;
import dev.concordat.verification.services.script.Operation.Edit;
import dev.concordat.verification.services.script.Operation.Single;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Generates one script. It draws actions freely, and discards those to which an {@link Exemption} applies. */
final class ScriptGenerator {

    private static final int MAX_DEPTH = 5;

    /** Few item names, so that deletes find a row and inserts can collide. */
    private static final int ITEMS = 3;

    /** No service can then receive a call while two of its requests are waiting. */
    private static final int MAX_NESTED_CALLS = 3;

    /** A value that is listed several times is chosen more often, here and below. */
    private static final List<Boundary> BOUNDARIES = List.of(
            Boundary.TRANSACTIONAL,
            Boundary.TRANSACTIONAL,
            Boundary.TRANSACTIONAL,
            Boundary.TRANSACTIONAL,
            Boundary.READ_ONLY,
            Boundary.SUPPORTS,
            Boundary.GLOBAL,
            Boundary.GLOBAL_AND_TRANSACTIONAL);

    private static final List<Action> ACTIONS = List.of(
            Action.READ_BALANCE,
            Action.READ_ITEMS,
            Action.READ_CACHED,
            Action.READ_CACHED,
            Action.DEPOSIT,
            Action.DEPOSIT,
            Action.DEPOSIT_AND_EVICT,
            Action.DEPOSIT_AND_PUT,
            Action.DEPOSIT_IN_BULK,
            Action.INSERT,
            Action.INSERT,
            Action.DELETE,
            Action.PUBLISH,
            Action.PUBLISH,
            Action.AUDIT,
            Action.SEND,
            Action.SEND);

    private static final List<Integer> CUSTOMERS =
            List.of(0, 0, 0, 0, 0, 0, 1, Script.CACHED_CUSTOMER, Script.CALLBACK_CUSTOMER);

    private final Service service;
    private final SplittableRandom random;

    /** The services that neither write nor send in this script. */
    private final Set<Integer> readers = new HashSet<>();

    private final Set<Single> earlier = new HashSet<>();
    private int edits;

    private int actions;

    /** The number of the action that throws, unless the script is shorter. */
    private int failure = Integer.MAX_VALUE;

    ScriptGenerator(Service service, SplittableRandom random) {
        this.service = service;
        this.random = random;
    }

    Script script() {
        for (int index = 0; index < Script.SERVICES; index++) {
            if (random.nextInt(4) == 0) {
                readers.add(index);
            }
        }
        boolean fails = random.nextInt(5) < 2;
        if (fails) {
            failure = random.nextInt(3, 24);
        }
        Boundary boundary = switch (random.nextInt(8)) {
            case 0 -> Boundary.GLOBAL;
            case 1 -> Boundary.GLOBAL_AND_SUPPORTS;
            default -> Boundary.GLOBAL_AND_TRANSACTIONAL;
        };
        List<Operation> body = body(new Place(service, 0, List.of(boundary), null), random.nextInt(2, 8));
        if (fails && actions < failure) {
            body.add(failure());
        }
        return new Script(0, new Block(boundary, body), random.nextInt(3) == 0, random.nextInt(4) == 0);
    }

    private List<Operation> body(Place place, int length) {
        List<Operation> body = new ArrayList<>();
        while (body.size() < length && actions < failure) {
            body.add(operation(place));
        }
        return body;
    }

    private Operation operation(Place place) {
        if (place.methods().contains(Boundary.GLOBAL_AND_SUPPORTS)) {
            return call(place);
        }
        int choice = place.depth() < MAX_DEPTH ? random.nextInt(10) : 10;
        if (choice < 2) {
            Boundary boundary = pick(BOUNDARIES);
            return new Block(boundary, body(place.in(boundary), random.nextInt(1, 5)));
        }
        if (choice < (place.caller() == null ? 6 : 4) && place.callers().size() < MAX_NESTED_CALLS) {
            return random.nextInt(3) == 0 ? editAroundCall(place) : call(place);
        }
        return ++actions == failure ? failure() : action(place);
    }

    private Single failure() {
        return new Single(random.nextBoolean() ? Action.THROW_CHECKED : Action.THROW_UNCHECKED, 0, 0);
    }

    private Call call(Place place) {
        int callee = (place.service() + random.nextInt(1, Script.SERVICES)) % Script.SERVICES;
        return new Call(callee, body(new Place(service, callee, List.of(), place), random.nextInt(1, 5)));
    }

    private Operation editAroundCall(Place place) {
        Single change = new Single(Action.DEPOSIT, pick(CUSTOMERS), ++edits);
        return isPossible(change, place)
                ? new Edit(change.customer(), change.value(), List.of(call(place)))
                : call(place);
    }

    private Operation action(Place place) {
        while (true) {
            Single single = single(pick(ACTIONS));
            if (isPossible(single, place)) {
                return remember(single);
            }
            Boundary boundary = single.action().writes() ? Boundary.TRANSACTIONAL : Boundary.READ_ONLY;
            if (isPossible(single, place.in(boundary))) {
                return new Block(boundary, List.of(remember(single)));
            }
        }
    }

    private Single single(Action action) {
        int customer = action.usesCache() ? Script.CACHED_CUSTOMER : pick(CUSTOMERS);
        return switch (action) {
            case AUDIT -> new Single(action, random.nextBoolean() ? Script.AUDIT_CUSTOMER : customer, ITEMS + actions);
            case INSERT, DELETE -> new Single(action, customer, random.nextInt(ITEMS));
            default -> new Single(action, customer, actions);
        };
    }

    private Single remember(Single single) {
        earlier.add(single);
        return single;
    }

    private boolean isPossible(Single single, Place place) {
        Action action = single.action();
        boolean hasEffect = action.writes() || action == Action.AUDIT || action == Action.SEND;
        return !(hasEffect && readers.contains(place.service()))
                && Stream.of(Exemption.values()).noneMatch(exemption -> exemption.applies(single, place, earlier));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
