package dev.concordat.verification.chaos.host;

import dev.concordat.verification.stack.host.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a program in a host's network namespace that delays the packets of a netfilter queue. Packets pass normally once
 * it has exited.
 */
public final class PacketDelayer implements AutoCloseable {

    private final Process process;

    /**
     * Starts the program.
     *
     * @param seed the seed for the random delays and losses
     */
    public PacketDelayer(Tools tools, Host host, int queue, int millis, int jitterMillis, int lossPercent, int seed) {
        List<String> command = new ArrayList<>(host.prefix());
        command.add(tools.netdelay().toString());
        for (int number : new int[] {queue, millis, jitterMillis, lossPercent, seed}) {
            command.add(Integer.toString(number));
        }
        try {
            process = new ProcessBuilder(command).inheritIO().start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start netdelay", e);
        }
    }

    /** Returns the process, so that it can be registered for cleanup. */
    public Process process() {
        return process;
    }

    @Override
    public void close() {
        process.destroyForcibly();
        process.onExit().join();
    }
}
