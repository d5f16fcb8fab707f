package dev.concordat.coordinator.simulation;

import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A simulated network in which messages can be lost, duplicated, delayed or reordered, and links can be cut. */
final class Network {

    static final int NODES = 3;
    static final int SERVICES = 2;
    static final int CALLERS = NODES + SERVICES;
    static final int LOCATIONS = CALLERS + 1;

    private static final long CONNECT_TIMEOUT = 700;

    private final SimulationContext context;
    private final boolean[][] cut = new boolean[LOCATIONS][LOCATIONS];

    Network(SimulationContext context) {
        this.context = context;
    }

    static int service(int number) {
        return NODES + number;
    }

    boolean isCut(int from, int to) {
        return cut[from][to];
    }

    boolean isJoined(int a, int b) {
        return !cut[a][b] && !cut[b][a];
    }

    void cut(int from, int to) {
        cut[from][to] = true;
    }

    void heal() {
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
    }

    /** Sends one message, which may be lost. Only calls are duplicated, at the receiver. */
    void send(int from, int to, Runnable arrival) {
        if (cut[from][to] || context.faults.losesMessage()) {
            context.cover(CoverageGoal.MESSAGE_LOST);
            return;
        }
        long delay = context.faults.delay();
        if (delay > 1_000) {
            context.cover(CoverageGoal.MESSAGE_LATE);
        }
        context.eventQueue.after(delay, () -> {
            context.trace.mark(from * 8L + to);
            arrival.run();
        });
    }

    /** Receives the result of a call. */
    interface CallListener<T> {
        void onResponse(T response);

        /** The call did not arrive: nothing listens at the address, or there is no route. */
        void onRefused();

        /** No response arrived in time. */
        void onTimeout();

        /** Returns whether the call may be executed twice. */
        default boolean mayBeDuplicated() {
            return true;
        }
    }

    /** Makes a call over the network. The caller receives exactly one result. */
    <T> void call(
            int from,
            int to,
            BooleanSupplier isUp,
            long timeout,
            Consumer<Consumer<T>> server,
            CallListener<T> caller) {
        context.checks.callRate().recordCall(context.eventQueue.now());
        if (context.oneIn(4) && isUnreachable(from, to)) {
            // There is no pooled connection and none can be opened, so the request is never sent.
            context.cover(CoverageGoal.NO_CONNECTION);
            context.eventQueue.after(
                    Math.min(timeout, CONNECT_TIMEOUT),
                    timeout <= CONNECT_TIMEOUT ? caller::onTimeout : caller::onRefused);
            return;
        }
        boolean[] done = new boolean[1];
        send(from, to, () -> {
            if (!isUp.getAsBoolean()) {
                send(to, from, () -> end(done, caller::onRefused));
                return;
            }
            Consumer<T> reply = response -> send(to, from, () -> end(done, () -> caller.onResponse(response)));
            if (caller.mayBeDuplicated() && context.faults.doublesMessage()) {
                // Only a request that has arrived is duplicated: a refused connection never delivers later.
                context.cover(CoverageGoal.MESSAGE_DUPLICATED);
                context.eventQueue.after(context.faults.delay(), () -> {
                    if (isUp.getAsBoolean()) {
                        server.accept(reply);
                    }
                });
            }
            server.accept(reply);
        });
        context.eventQueue.after(timeout, () -> end(done, caller::onTimeout));
    }

    private boolean isUnreachable(int from, int to) {
        return !isJoined(from, to) || context.faults.losesMessage();
    }

    private static void end(boolean[] done, Runnable how) {
        if (!done[0]) {
            done[0] = true;
            how.run();
        }
    }
}
