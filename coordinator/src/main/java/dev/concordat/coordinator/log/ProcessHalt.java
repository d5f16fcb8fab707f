package dev.concordat.coordinator.log;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends this process with {@link #EXIT_CODE}, without shutdown hooks. It first writes the reason to the log output and to
 * a file that the next start reports, each on its own thread, because either may be blocked. Thread-safe.
 */
public final class ProcessHalt implements Halt {

    /** The name of that file in the data directory. */
    public static final String FILE = "node.halted";

    private static final Logger LOGGER = LoggerFactory.getLogger(Halt.class);

    /** The wait is counted in checks and not in time, so that a pause of the process does not use it up. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

    private static final int CHECKS_FOR_BOTH = 50;
    private static final int CHECKS_FOR_ONE = 250;

    private final Runnable exit;
    private volatile @Nullable Path file;

    public ProcessHalt() {
        this(() -> Runtime.getRuntime().halt(EXIT_CODE));
    }

    ProcessHalt(Runnable exit) {
        this.exit = exit;
    }

    /** Logs why the previous process of this directory halted, if it did, and records a later halt there. */
    public void useDirectory(Path dataDir) {
        Path reasonFile = dataDir.resolve(FILE);
        try {
            if (Files.exists(reasonFile)) {
                String reason = new String(Files.readAllBytes(reasonFile), StandardCharsets.UTF_8);
                LOGGER.atWarn()
                        .addKeyValue("reason", reason.isEmpty() ? "unknown, because the disk hung or was full" : reason)
                        .log("This node halted before this start");
                Files.delete(reasonFile);
            }
        } catch (IOException e) {
            LOGGER.atWarn()
                    .setCause(e)
                    .addKeyValue("file", reasonFile)
                    .log("Could not process the record of the last halt");
        }
        file = reasonFile;
    }

    /** Synchronized, so that a second halt neither replaces the first reason nor exits before it is written. */
    @Override
    public synchronized void halt(String reason, @Nullable Throwable cause) {
        try {
            AtomicBoolean stored = new AtomicBoolean();
            Thread logThread = Thread.ofPlatform()
                    .daemon()
                    .name("halt-log")
                    .start(() -> LOGGER.atError()
                            .setCause(cause)
                            .addKeyValue("reason", reason)
                            .log("Node halts"));
            Thread fileThread =
                    Thread.ofPlatform().daemon().name("halt-file").start(() -> stored.set(store(reason, cause)));
            for (int checks = 0;
                    (logThread.isAlive() || fileThread.isAlive())
                            && checks < (logThread.isAlive() && !stored.get() ? CHECKS_FOR_ONE : CHECKS_FOR_BOTH);
                    checks++) {
                // An interrupt would end every pause immediately.
                Thread.interrupted();
                LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
            }
        } catch (OutOfMemoryError noThread) {
            var unused = store(reason, null);
        } finally {
            exit.run();
        }
    }

    private boolean store(String reason, @Nullable Throwable cause) {
        Path reasonFile = file;
        if (reasonFile == null) {
            return false;
        }
        try (PrintWriter out = new PrintWriter(reasonFile.toFile(), StandardCharsets.UTF_8)) {
            out.println(reason);
            if (cause != null) {
                cause.printStackTrace(out);
            }
            return !out.checkError();
        } catch (IOException diskFailed) {
            return false;
        }
    }
}
