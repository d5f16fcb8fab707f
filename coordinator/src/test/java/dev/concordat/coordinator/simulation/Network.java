package dev.concordat.coordinator.simulation;

import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A simulated network in which messages can be lost, duplicated, delayed or reordered, and links can be cut. */
final class Network {

    static final int NODES = 3;
    static final int SERVICES = 2;
    static final int CALLERS = NODES + SERVICES;
    static final int PLACES = CALLERS + 1;

    private static final long CONNECT_TIMEOUT = 700;

    private final World world;
    private final boolean[][] cut = new boolean[PLACES][PLACES];

    Network(World world) {
        this.world = world;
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
        if (cut[from][to] || world.faults.losesMessage()) {
            world.saw(CoverageGoal.MESSAGE_LOST);
            return;
        }
        long delay = world.faults.delay();
        if (delay > 1_000) {
            world.saw(CoverageGoal.MESSAGE_LATE);
        }
        world.agenda.after(delay, () -> {
            world.trace.mark(from * 8L + to);
            arrival.run();
        });
    }

    /** Receives the result of a call. */
    interface Caller<T> {
        void answered(T answer);

        /** The call did not arrive: nothing listens at the address, or there is no route. */
        void refused();

        /** No response arrived in time. */
        void silence();

        /** Returns whether the call may be executed twice. */
        default boolean mayBeDoubled() {
            return true;
        }
    }

    /** Makes a call over the network. The caller receives exactly one result. */
    <T> void call(
            int from, int to, BooleanSupplier isUp, long timeout, Consumer<Consumer<T>> server, Caller<T> caller) {
        world.checks.pace().called(world.agenda.now());
        if (world.oneIn(4) && isOutOfReach(from, to)) {
            // There is no pooled connection and none can be opened, so the request is never sent.
            world.saw(CoverageGoal.NO_CONNECTION);
            world.agenda.after(
                    Math.min(timeout, CONNECT_TIMEOUT), timeout <= CONNECT_TIMEOUT ? caller::silence : caller::refused);
            return;
        }
        boolean[] over = new boolean[1];
        send(from, to, () -> {
            if (!isUp.getAsBoolean()) {
                send(to, from, () -> end(over, caller::refused));
                return;
            }
            Consumer<T> reply = answer -> send(to, from, () -> end(over, () -> caller.answered(answer)));
            if (caller.mayBeDoubled() && world.faults.doublesMessage()) {
                // Only a request that has arrived is duplicated: a refused connection never delivers later.
                world.saw(CoverageGoal.MESSAGE_DOUBLED);
                world.agenda.after(world.faults.delay(), () -> {
                    if (isUp.getAsBoolean()) {
                        server.accept(reply);
                    }
                });
            }
            server.accept(reply);
        });
        world.agenda.after(timeout, () -> end(over, caller::silence));
    }

    private boolean isOutOfReach(int from, int to) {
        return !isJoined(from, to) || world.faults.losesMessage();
    }

    private static void end(boolean[] over, Runnable how) {
        if (!over[0]) {
            over[0] = true;
            how.run();
        }
    }
}
