package dev.concordat.verification.faults;

import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A fault of the instance that holds a service's branches, or of its database server. */
public enum Fault {
    KILL_INSTANCE,
    FREEZE_INSTANCE,
    KILL_DATABASE,
    FREEZE_DATABASE,
    CLOSE_CONNECTIONS;

    /** Injects the fault, runs the action, and then repairs the service. */
    void during(ShopService service, Runnable action) {
        DatabaseServer server = service.server();
        switch (this) {
            case KILL_INSTANCE -> whileKilled(service.holder(), action);
            case FREEZE_INSTANCE -> whileFrozen(service.holder(), action);
            case KILL_DATABASE -> run(server::kill, action, server::restart);
            case FREEZE_DATABASE -> run(() -> signal("STOP", server), action, () -> signal("CONT", server));
            case CLOSE_CONNECTIONS -> run(server::closeConnections, action, () -> {});
        }
    }

    static void whileKilled(JavaProcess process, Runnable action) {
        run(process::kill, action, () -> {
            process.start();
            process.awaitReady();
        });
    }

    public static void whileFrozen(JavaProcess process, Runnable action) {
        run(() -> signal("STOP", process.pid()), action, () -> signal("CONT", process.pid()));
    }

    private static void run(Runnable inject, Runnable action, Runnable repair) {
        inject.run();
        try {
            action.run();
        } finally {
            repair.run();
        }
    }

    private static void signal(String name, DatabaseServer server) {
        server.processes().forEach(process -> signal(name, process.pid()));
    }

    private static void signal(String name, long pid) {
        try {
            new ProcessBuilder("kill", "-" + name, Long.toString(pid))
                    .start()
                    .onExit()
                    .join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
