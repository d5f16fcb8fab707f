package dev.concordat.verification.chaos.process;

import java.util.List;
import java.util.OptionalInt;

/** A program on a host: one process, possibly with children. Not thread-safe. */
interface Program {

    /** Starts the program, which must not be running. */
    void start();

    /** Kills the program with SIGKILL and waits until all its processes have exited. */
    void kill();

    /** Whether the main process is running. */
    boolean isAlive();

    /** Whether the program reports readiness. */
    boolean isReady();

    /** Returns the pids of the program's current processes. */
    List<Long> pids();

    /** Returns the last exit code, if it is meaningful for this program. */
    OptionalInt exitCode();
}
