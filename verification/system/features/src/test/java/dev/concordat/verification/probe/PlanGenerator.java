package dev.concordat.verification.probe;

import dev.concordat.verification.probe.Step.Boundary;
import dev.concordat.verification.probe.Step.End;
import dev.concordat.verification.probe.Step.Handler;
import dev.concordat.verification.probe.Step.NetworkFault;
import dev.concordat.verification.probe.Step.Response;
import dev.concordat.verification.probe.Step.Service;
import dev.concordat.verification.probe.Step.Store;
import dev.concordat.verification.probe.Step.WriteMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Generates a plan from a seed. The same seed and repertoire always yield the same plan. Not thread-safe. */
final class PlanGenerator {

    private static final int MAX_CALL_DEPTH = 2;
    private static final int MAX_LOCAL_DEPTH = 2;
    /** One in this many plans has no faults. */
    private static final int FAULT_FREE = 4;
    /** One in this many plans is a conversation. */
    private static final int CONVERSATION = 3;

    private final long seed;
    private final Random random;
    private final PlanOptions planOptions;
    private final boolean faultFree;

    PlanGenerator(long seed, PlanOptions planOptions) {
        this.seed = seed;
        this.random = new Random(seed);
        this.planOptions = planOptions;
        random.nextInt();
        this.faultFree = oneIn(FAULT_FREE);
    }

    Plan generate() {
        boolean tolerates = oneIn(4);
        List<Step> steps = list(1 + random.nextInt(4), () -> step(0));
        End end = !faultFree && oneIn(6) ? End.THROW : End.RETURN;
        return new Plan(seed, steps, tolerates, oneIn(CONVERSATION), end);
    }

    private Step step(int callDepth) {
        int kind = random.nextInt(12);
        if (kind < 4 && callDepth < MAX_CALL_DEPTH) {
            return call(callDepth);
        }
        if (kind == 4 && !planOptions.threads().isEmpty()) {
            Step.Threads threads = faultFree ? planOptions.threads().getFirst() : any(planOptions.threads());
            return new Step.Parallel(
                    threads,
                    list(
                            2 + random.nextInt(3),
                            threads == Step.Threads.STRAY ? this::strayed : () -> leafOrCall(callDepth)));
        }
        if (kind == 5 && !faultFree) {
            return new Step.Retry(
                    random.nextBoolean() && callDepth < MAX_CALL_DEPTH ? call(callDepth) : local(null, 0, callDepth));
        }
        if (kind == 6 && !planOptions.scopes().isEmpty()) {
            return new Step.SeparateScope(
                    any(planOptions.scopes()), list(1 + random.nextInt(2), () -> leafOrCall(callDepth)), fault(3));
        }
        WriteMethod outside = any(planOptions.means());
        if ((outside.isOutside() || outside.isTcc()) && (outside.harmless || !faultFree)) {
            return new Step.Write(outside.store(any(planOptions.stores())), outside);
        }
        return local(null, 0, callDepth);
    }

    private Step leafOrCall(int callDepth) {
        return callDepth < MAX_CALL_DEPTH && oneIn(3) ? call(callDepth) : local(null, 0, callDepth);
    }

    /**
     * Generates work for a thread without context. It contains no call, because that would be indistinguishable from a
     * call by an application without a transaction.
     */
    private Step strayed() {
        Store store = any(planOptions.stores());
        return new Step.Local(
                store,
                Boundary.REQUIRED,
                List.of(new Step.Write(store, WriteMethod.JDBC)),
                End.RETURN,
                random.nextBoolean());
    }

    private Step.Call call(int callDepth) {
        List<Step> steps = list(random.nextInt(3), () -> step(callDepth + 1));
        return new Step.Call(
                any(Service.CALLABLE),
                any(planOptions.clients()),
                fault(5) ? any(planOptions.networkFaults()) : NetworkFault.DIRECT,
                oneIn(3) ? any(planOptions.handlers()) : Handler.PLAIN,
                steps,
                fault(4) ? any(planOptions.responses()) : Response.DONE,
                random.nextBoolean());
    }

    private Step.Local local(@Nullable Store around, int depth, int callDepth) {
        Store store = around == null ? any(planOptions.stores()) : around;
        Boundary boundary = depth > 0 || fault(10) ? border(store, depth) : Boundary.REQUIRED;
        List<Step> steps = list(1 + random.nextInt(3), () -> inside(store, depth, callDepth));
        return new Step.Local(
                store, boundary, steps, fault(4) ? any(planOptions.ends()) : End.RETURN, random.nextBoolean());
    }

    private Boundary border(Store store, int depth) {
        Boundary boundary = any(planOptions.boundaries());
        // JPA has no savepoints, and REQUIRES_NEW without an outer transaction is the same as REQUIRED.
        boolean impossible = (boundary == Boundary.NESTED && store == Store.DEFAULT)
                || (boundary == Boundary.REQUIRES_NEW && depth == 0)
                || (boundary == Boundary.READ_ONLY && faultFree);
        return impossible ? Boundary.REQUIRED : boundary;
    }

    private Step inside(Store store, int depth, int callDepth) {
        if (depth < MAX_LOCAL_DEPTH && oneIn(5)) {
            return local(store, depth + 1, callDepth);
        }
        if (callDepth < MAX_CALL_DEPTH && oneIn(8)) {
            return call(callDepth);
        }
        WriteMethod writeMethod = oneIn(2) ? any(planOptions.means()) : WriteMethod.JDBC;
        boolean impossible = writeMethod.isOutside()
                || (faultFree && !writeMethod.harmless)
                || (writeMethod == WriteMethod.JPA && store != Store.DEFAULT);
        return impossible
                ? new Step.Write(store, WriteMethod.JDBC)
                : new Step.Write(writeMethod.store(store), writeMethod);
    }

    private boolean fault(int of) {
        return !faultFree && oneIn(of);
    }

    private boolean oneIn(int of) {
        return random.nextInt(of) == 0;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static <T> List<T> list(int size, Supplier<? extends T> element) {
        List<T> list = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            list.add(element.get());
        }
        return list;
    }
}
