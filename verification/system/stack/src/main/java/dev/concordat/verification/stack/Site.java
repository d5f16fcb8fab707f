package dev.concordat.verification.stack;

import java.util.List;

/**
 * The host on which a process runs.
 *
 * @param address the address on which the process listens and is reached
 * @param prefix wrapper programs that exec the command, such as {@code nsenter}
 */
public record Site(String address, List<String> prefix) {

    /** The local machine, on the loopback address. */
    public static final Site LOCAL = new Site("127.0.0.1", List.of());

    public Site {
        prefix = List.copyOf(prefix);
    }
}
