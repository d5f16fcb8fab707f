package dev.concordat.verification.chaos.process;

import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.stack.host.Shell;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * A supervised program on its host. A {@link Supervisor} restarts it whenever it exits, unless it is held down.
 * Thread-safe.
 */
public final class Node {

    private final String name;
    private final Host host;
    private Program program;
    private final Map<Integer, Integer> exits = new TreeMap<>();
    private int holds;
    private boolean started;
    private boolean killed;
    private List<Long> stopped = List.of();

    Node(Host host, Program program) {
        this(host.name(), host, program);
    }

    Node(String name, Host host, Program program) {
        this.name = name;
        this.host = host;
        this.program = program;
    }

    public String name() {
        return name;
    }

    public Host host() {
        return host;
    }

    /** Kills the program with SIGKILL, even if it is paused. */
    public synchronized void kill() {
        if (program.isAlive()) {
            killed = true;
            program.kill();
        }
        stopped = List.of();
    }

    /** Prevents restarts until {@link #release}, which the caller must invoke. */
    public synchronized void holdDown() {
        holds++;
    }

    public synchronized void release() {
        holds = Math.max(0, holds - 1);
    }

    /** Sends SIGSTOP to all the program's processes. */
    public synchronized void pause() {
        if (program.isAlive() && stopped.isEmpty()) {
            stopped = new ArrayList<>(program.pids());
            signal("STOP", stopped);
        }
    }

    /** Sends SIGCONT to the stopped processes. */
    public synchronized void resume() {
        List<Long> children = new ArrayList<>(stopped);
        Collections.reverse(children);
        signal("CONT", children);
        stopped = List.of();
    }

    /** Releases any remaining hold and resumes the program. */
    public synchronized void heal() {
        holds = 0;
        resume();
    }

    /** Whether the program is running and reports readiness. */
    public synchronized boolean isReady() {
        return program.isReady();
    }

    /** Whether the program is running. */
    public synchronized boolean isAlive() {
        return program.isAlive();
    }

    /** Returns how often the program exited without being killed, by exit code. */
    public synchronized Map<Integer, Integer> exits() {
        return new TreeMap<>(exits);
    }

    /** Replaces the program. The old one must have exited. */
    synchronized void replaceProgram(Program other) {
        program = other;
        started = false;
    }

    /** Starts the program if it is neither running nor held down, and returns whether it did. */
    synchronized boolean startIfDown() {
        if (holds > 0 || program.isAlive()) {
            return false;
        }
        OptionalInt code = program.exitCode();
        if (started && !killed && code.isPresent()) {
            exits.merge(code.getAsInt(), 1, Integer::sum);
        }
        killed = false;
        started = true;
        program.start();
        return true;
    }

    private static void signal(String name, List<Long> pids) {
        for (long pid : pids) {
            if (ProcessHandle.of(pid).isPresent()) {
                Shell.run("sh", "-c", "kill -%s %d || true".formatted(name, pid));
            }
        }
    }
}
