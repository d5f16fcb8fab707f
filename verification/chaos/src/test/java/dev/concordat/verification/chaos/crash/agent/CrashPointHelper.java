package dev.concordat.verification.chaos.crash.agent;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The agent helper that is called inside a process whenever a thread reaches a crash point. A control file names one
 * point and one action, which runs once. Renaming the file both claims the action and signals that the point was
 * reached. The class has no dependencies, because it is loaded into other programs, and is not final, because the agent
 * extends it.
 */
public class CrashPointHelper {

    /** The control file, which contains the name of a point and the name of an action. */
    public static final String ARMED = "armed";

    /** The control file's name after a thread has claimed it. */
    public static final String REACHED = "reached";

    /** The file with the string form of the value that the claiming thread has passed. */
    public static final String SEEN = "seen";

    /** The file that releases a held thread. */
    public static final String RELEASED = "released";

    /** The system property with the directory of these files. */
    public static final String DIRECTORY = "crash.directory";

    /** The exit code of a process killed with SIGKILL. */
    private static final int KILLED = 137;

    private static final long LONGEST_HOLD_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final Pattern TRANSACTION = Pattern.compile("transaction=([0-9A-Z]{26})");

    private final Path directory = Path.of(System.getProperty(DIRECTORY));

    /** The action to perform at the point. */
    public enum Action {
        /** The process halts immediately, without unwinding. */
        HALT,
        /** The thread blocks until it is released, while other threads continue. */
        HOLD,
        /** The rule throws an exception. */
        THROW,
        /** A statement fails on the thread's connection, and the error is swallowed. */
        SPOIL
    }

    /**
     * Performs the armed action if it applies to this point.
     *
     * @param seen the value that the rule passes, such as a method argument
     * @param part a text that the value's string form must contain
     * @return whether the rule must throw
     */
    public boolean reached(String point, Object seen, String part) {
        Path armed = directory.resolve(ARMED);
        if (!Files.exists(armed) || !String.valueOf(seen).contains(part)) {
            return false;
        }
        try {
            String[] order = Files.readString(armed).split(" ", 2);
            if (!order[0].equals(point)) {
                return false;
            }
            Files.move(armed, directory.resolve(REACHED), StandardCopyOption.ATOMIC_MOVE);
            Files.writeString(directory.resolve(SEEN), String.valueOf(seen));
            return execute(Action.valueOf(order[1]), seen);
        } catch (IOException takenByAnother) {
            return false;
        }
    }

    /** Whether a point is armed and the value names several transactions. */
    public boolean isBatch(Object seen) {
        return Files.exists(directory.resolve(ARMED))
                && transactionsIn(String.valueOf(seen)).size() > 1;
    }

    /** Returns the transaction ids in the string form of an order or a response. */
    public static Set<String> transactionsIn(String text) {
        return TRANSACTION.matcher(text).results().map(found -> found.group(1)).collect(Collectors.toSet());
    }

    private boolean execute(Action action, Object seen) {
        switch (action) {
            case HALT -> Runtime.getRuntime().halt(KILLED);
            case HOLD -> hold();
            case THROW -> {
                return true;
            }
            case SPOIL -> failTransaction((Connection) seen);
        }
        return false;
    }

    private static void failTransaction(Connection connection) {
        try (Statement statement = connection.createStatement()) {
            statement.execute("select 1 / 0");
            throw new IllegalStateException("a division by zero went well");
        } catch (SQLException swallowed) {
            // Simulates careless application code.
        }
    }

    private void hold() {
        long deadline = System.nanoTime() + LONGEST_HOLD_NANOS;
        while (!Files.exists(directory.resolve(RELEASED)) && System.nanoTime() < deadline) {
            try {
                // Polls, because the test is another process and signals by creating a file.
                Thread.sleep(2);
            } catch (InterruptedException e) {
                throw new UncheckedIOException(new IOException("interrupted at a crash point", e));
            }
        }
    }
}
