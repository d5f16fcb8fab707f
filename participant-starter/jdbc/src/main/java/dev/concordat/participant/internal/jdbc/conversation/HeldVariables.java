package dev.concordat.participant.internal.jdbc.conversation;

import dev.concordat.participant.internal.jdbc.branch.BranchTransaction;
import dev.concordat.participant.internal.jdbc.dialect.Refusals;
import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.VariableChange;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives each unit of work the variables of its own connection, although all share the session of a held transaction. It sends
 * nothing while they agree. Requires exclusive use of the connection.
 */
final class HeldVariables {

    private final BranchTransaction transaction;
    private final HeldConnection held;

    /** What the session has, for each variable that any work has set. */
    private final Map<String, State> states = new HashMap<>();

    /** The values for work that has none of its own. */
    private final Map<String, String> defaults = new HashMap<>();

    /** The built-in variables whose default was read inside the transaction, where SET LOCAL may have changed it. */
    private final Set<String> uncertainDefaults = new HashSet<>();

    /** What calls have set and may need again after other work has replaced it, oldest first. */
    private final List<Saved> saved = new ArrayList<>();

    private record Saved(Claim setBy, String name, String value) {}

    private sealed interface State {}

    private record Known(String value) implements State {}

    /** A statement of the work has set it. The value is read only if the work needs it again. */
    private record SetBy(Claim work) implements State {}

    /** A rollback may have replaced it. */
    private record RolledBack() implements State {}

    /** The variables of one unit of work. */
    static final class Claim {

        private final BranchScope scope;
        private final Map<String, String> values = new HashMap<>();
        private final Set<String> ofConnection = new HashSet<>();
        private final Set<String> changedOnConnection = new HashSet<>();
        private Consumer<Map<String, String>> connection = changed -> {};
        private volatile boolean ended;

        Claim(BranchScope scope) {
            this.scope = scope;
        }

        void require(Map<String, String> required, Consumer<Map<String, String>> onChange) {
            values.putAll(required);
            ofConnection.addAll(required.keySet());
            connection = onChange;
        }

        boolean isInCallOf(Claim other) {
            return scope.equals(other.scope);
        }

        void end() {
            ended = true;
        }
    }

    HeldVariables(BranchTransaction transaction, HeldConnection held) {
        this.transaction = transaction;
        this.held = held;
    }

    /** Records the variables of the connection that begins the transaction. */
    void begin(Map<String, String> values) {
        defaults.putAll(held.session().profile().settings());
        values.forEach((name, value) -> {
            states.put(name, new Known(value));
            String original = held.borrowed()
                    .rememberedVariables()
                    .getOrDefault(name, variables().isCustom(name) ? SessionVariables.UNSET : value);
            defaults.put(name, isInProfile(name) ? value : original);
        });
    }

    /** Sets the session up for a statement of the work, which makes {@code change}. */
    void beforeStatement(Claim work, VariableChange change) throws SQLException {
        if ((states.isEmpty() && work.values.isEmpty() && change.equals(VariableChange.NONE))
                || transaction.openBranch().failure().isPresent()) {
            return;
        }
        addUnknownNames(work);
        Set<String> changed = new HashSet<>(change.allAmong(states.keySet()));
        changed.removeIf(name -> !states.containsKey(name) && !variables().isCustom(name) && !isInProfile(name));
        if (!changed.containsAll(change.lasting())) {
            // Its original value is unknown, and the application's reset may reach another session.
            held.borrowed().markUnrestorable();
        }
        Map<String, String> differences = differences(work, changed);
        saveForOtherWork(work, differences.keySet(), false);
        saveForOtherWork(work, changed, true);
        if (!differences.isEmpty()) {
            requireUnused(differences.keySet());
            variables().writeInHeld(held.connection(), differences);
            differences.forEach((name, value) -> states.put(name, new Known(value)));
        }
        Set<String> lasting = change.lastingAmong(states.keySet());
        for (String name : changed) {
            recordChange(work, name, lasting.contains(name));
        }
    }

    private void addUnknownNames(Claim work) throws SQLException {
        Set<String> unknown = new HashSet<>(work.values.keySet());
        unknown.removeAll(states.keySet());
        if (unknown.isEmpty()) {
            return;
        }
        Map<String, String> found = variables().read(held.connection(), unknown);
        found.forEach((name, value) -> states.put(name, new Known(value)));
        defaults.putAll(found);
        List<String> builtIn = unknown.stream()
                .filter(name -> !variables().isCustom(name) && !isInProfile(name))
                .toList();
        uncertainDefaults.addAll(builtIn);
        if (!variables().areTransactional()) {
            held.borrowed().rememberVariables(variables(), found);
            if (!builtIn.isEmpty()) {
                // What was found may be a limit that the branch has set.
                held.borrowed().markUnrestorable();
            }
        }
    }

    /** What a statement has set applies to the work of its call, unless that has its own value. */
    private Map<String, String> differences(Claim work, Set<String> changedNext) {
        Map<String, String> differences = new HashMap<>();
        states.forEach((name, state) -> {
            String own = work.values.get(name);
            String wanted = own == null
                    ? lastSaved(name, setBy -> setBy.isInCallOf(work)).orElse(defaults.get(name))
                    : own;
            boolean stays = state instanceof SetBy set
                    && (set.work().equals(work)
                            || (own == null && (set.work().isInCallOf(work) || changedNext.contains(name))));
            if (!stays && wanted != null && !state.equals(new Known(wanted))) {
                differences.put(name, wanted);
            }
        });
        return differences;
    }

    /** Enclosing work and calls continue with their own values after this work has replaced them. */
    private void saveForOtherWork(Claim work, Set<String> names, boolean byStatement) throws SQLException {
        for (String name : names) {
            if (states.get(name) instanceof SetBy set && !set.work().equals(work)) {
                Claim other = set.work();
                boolean obsolete = byStatement
                        && (work.isInCallOf(other) || other.scope.branches().isSealed());
                if (!other.ended || (isSwitchable(name) && !obsolete)) {
                    Map<String, String> value = variables().read(held.connection(), Set.of(name));
                    other.values.putAll(value);
                    save(other, name, Objects.requireNonNull(value.get(name)));
                }
            }
        }
    }

    /** A value that replaces the one of a connection ends with that connection's work. */
    private void save(Claim setBy, String name, String value) {
        if (isSwitchable(name) && !setBy.ofConnection.contains(name)) {
            saved.removeIf(old -> old.name().equals(name)
                    && (old.setBy().scope.equals(setBy.scope)
                            || old.setBy().scope.branches().isSealed()));
            saved.add(new Saved(setBy, name, value));
        }
    }

    private Optional<String> lastSaved(String name, Predicate<Claim> setBy) {
        return saved.stream()
                .filter(entry -> entry.name().equals(name) && setBy.test(entry.setBy()))
                .map(Saved::value)
                .reduce((earlier, later) -> later);
    }

    /** Whether the variable can be hidden from one call and given back to another. */
    private boolean isSwitchable(String name) {
        return variables().areTransactional()
                && (name.equals(SessionVariables.ROLE) || !variables().selectsSchemaOrRole(name));
    }

    /** If the application has declared what identifies a tenant, all work in this session has the same one. */
    private void requireUnused(Set<String> names) throws SQLException {
        Set<String> replaced = new TreeSet<>(names);
        replaced.removeIf(name -> !variables().isCustom(name)
                || !(states.get(name) instanceof Known known)
                || known.value().equals(defaults.get(name)));
        if (!replaced.isEmpty()
                && held.session().profile().settings().isEmpty()
                && variables().hasUnfinishedWork(held.connection())) {
            throw Refusals.variablesStillInUse(transaction.key().transaction(), replaced);
        }
    }

    private void recordChange(Claim work, String name, boolean lasting) throws SQLException {
        if (variables().areTransactional()) {
            if (lasting && held.borrowed().isRestorable()) {
                restoreAtRelease(name);
            }
            if (variables().isCustom(name)) {
                defaults.putIfAbsent(name, SessionVariables.UNSET);
            } else if (name.equals(SessionVariables.ROLE)) {
                defaults.putIfAbsent(name, "'" + held.session().profile().role().replace("'", "''") + "'");
            }
        }
        if (lasting && work.ofConnection.contains(name)) {
            work.changedOnConnection.add(name);
        }
        states.put(name, new SetBy(work));
    }

    private void restoreAtRelease(String name) throws SQLException {
        if (!states.containsKey(name)) {
            defaults.putAll(variables().read(held.connection(), Set.of(name)));
        }
        String original = defaults.get(name);
        if (original == null || uncertainDefaults.contains(name)) {
            held.borrowed().markUnrestorable();
        } else {
            held.borrowed().rememberVariables(variables(), Map.of(name, original));
        }
    }

    /** Passes the work's lasting changes on to its connection. */
    void beforeCommit(Claim work) throws SQLException {
        if (!work.changedOnConnection.isEmpty()
                && transaction.openBranch().failure().isEmpty()) {
            beforeStatement(work, VariableChange.NONE);
            work.connection.accept(variables().read(held.connection(), work.changedOnConnection));
        }
    }

    /** Gives deferred triggers the last value that a call has set, although a later call has run without it. */
    void beforeVote() throws SQLException {
        Map<String, String> hidden = new HashMap<>();
        defaults.forEach((name, value) -> {
            State state = states.get(name);
            if (state instanceof RolledBack || new Known(value).equals(state)) {
                lastSaved(name, setBy -> true).ifPresent(last -> hidden.put(name, last));
            }
        });
        if (!hidden.isEmpty() && transaction.openBranch().failure().isEmpty()) {
            variables().writeInHeld(held.connection(), hidden);
        }
    }

    /** Returns the action that records a rollback to the present point. */
    Runnable mark() {
        Map<String, State> marked = Map.copyOf(states);
        List<Saved> savedBefore = List.copyOf(saved);
        return () -> {
            if (!states.isEmpty() && variables().areTransactional()) {
                states.replaceAll((name, state) -> marked.getOrDefault(name, new RolledBack()));
                saved.clear();
                saved.addAll(savedBefore);
            }
        };
    }

    /** A rollback to a savepoint of the application may bring back any earlier value of that work. */
    void onApplicationRollback() {
        if (!states.isEmpty() && variables().areTransactional()) {
            states.replaceAll((name, state) -> state instanceof Known ? new RolledBack() : state);
        }
    }

    private boolean isInProfile(String name) {
        return name.equals(SessionVariables.SCHEMA)
                || name.equals(SessionVariables.ROLE)
                || held.session().profile().settings().containsKey(name);
    }

    private SessionVariables variables() {
        return transaction.driver().variables();
    }
}
