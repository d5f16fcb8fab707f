package dev.concordat.coordinator.cli.aot;

import java.util.List;
import java.util.Optional;

/** Whether the JVM uses what it was told to start quickly with. Another Java, a replaced jar, or one with an agent cannot. */
public final class CacheCheck {

    private static final String OPTION = "-XX:AOTCache=";

    private CacheCheck() {}

    /**
     * What is to be said of it.
     *
     * @param options of the JVM
     * @param info the system property {@code java.vm.info}, which tells whether anything is shared
     */
    public static Optional<String> complaint(List<String> options, String info) {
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
