package dev.concordat.participant.internal.jdbc.dialect;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@link SessionVariables} that an SQL text changes.
 *
 * @param lasting the names whose change outlives the transaction
 * @param local the names whose change ends with the transaction
 * @param resetsAll whether it also resets variables that it does not name
 * @param opaque whether it changes the session in a way that cannot be repeated in another
 * @param standalone whether it only assigns lasting values that do not depend on data, and so needs no transaction
 */
public record VariableChange(
        Set<String> lasting, Set<String> local, boolean resetsAll, boolean opaque, boolean standalone) {

    public static final VariableChange NONE = new VariableChange(Set.of(), Set.of(), false, false, false);
    public static final VariableChange OPAQUE = new VariableChange(Set.of(), Set.of(), false, true, false);

    public static VariableChange ofSession(boolean standalone, String... names) {
        return new VariableChange(Set.of(names), Set.of(), false, false, standalone);
    }

    public static VariableChange ofTransaction(String... names) {
        return new VariableChange(Set.of(), Set.of(names), false, false, false);
    }

    /** Returns the change of a text that has both parts. */
    public VariableChange and(VariableChange other) {
        return new VariableChange(
                union(lasting, other.lasting),
                union(local, other.local),
                resetsAll || other.resetsAll,
                opaque || other.opaque,
                standalone && other.standalone);
    }

    /** Returns the lasting names, given those that are known to be set. */
    public Set<String> lastingAmong(Set<String> known) {
        return resetsAll ? union(lasting, known) : lasting;
    }

    /** Like {@link #lastingAmong}, with the local names. */
    public Set<String> allAmong(Set<String> known) {
        return union(lastingAmong(known), local);
    }

    private static Set<String> union(Set<String> first, Set<String> second) {
        return Stream.concat(first.stream(), second.stream()).collect(Collectors.toUnmodifiableSet());
    }
}
