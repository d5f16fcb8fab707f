package dev.concordat.coordinator.cli.aot;

import java.util.List;
import java.util.Optional;

/**
 * Checks whether the JVM uses its configured AOT cache. It cannot with another Java version, a replaced jar, or an
 * agent.
 */
public final class CacheCheck {

    private static final String OPTION = "-XX:AOTCache=";

    private CacheCheck() {}

    /**
     * Returns a warning if a cache is configured but unused.
     *
     * @param options the JVM's options
     * @param info the system property {@code java.vm.info}, which shows whether class data sharing is active
     */
    public static Optional<String> warning(List<String> options, String info) {
        if (info.contains("sharing")) {
            return Optional.empty();
        }
        return options.stream()
                .filter(option -> option.startsWith(OPTION))
                .findFirst()
                .map(option -> option.substring(OPTION.length())
                        + " was made by another Java or for another jar, or the JVM has an agent. The node works,"
                        + " but starts as slowly as without the AOT cache; the command " + Unpack.COMMAND
                        + " creates a new one");
    }
}
