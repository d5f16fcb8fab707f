package dev.concordat.verification.probe;

import dev.concordat.verification.probe.History.GlobalScope;
import dev.concordat.verification.probe.History.Place;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Records the events of one run across all its services. Thread-safe. */
final class Journal implements RunRecorder {

    /** Begins the reason of a failure after which a local transaction may still have committed. */
    static final String IN_DOUBT = "in doubt: ";

    private final String run;
    private final Set<Integer> inDoubt = new HashSet<>();
    private final Function<Step.Service, URI> urls;
    private final List<Unit> units = new ArrayList<>();
    private final List<History.Write> writes = new ArrayList<>();
    private final Map<Integer, Boolean> ended = new HashMap<>();
    private final Map<Integer, GlobalScope> scopes = new HashMap<>();
    private final Map<Integer, Step.Call> calls = new HashMap<>();
    private final List<String> events = new ArrayList<>();
    private final Map<Integer, String> processes = new HashMap<>();

    /**
     * Creates an empty journal.
     *
     * @param urls the base URL of each service
     */
    Journal(String run, Function<Step.Service, URI> urls) {
        this.run = run;
        this.urls = urls;
    }

    @Override
    public String run() {
        return run;
    }

    @Override
    public synchronized Unit open(@Nullable Unit parent, Unit.Kind kind, String description) {
        Unit unit = new Unit(units.size(), parent, kind, description);
        units.add(unit);
        return unit;
    }

    @Override
    public synchronized Unit call(Unit parent, Step.Call call) {
        Unit unit = open(parent, Unit.Kind.CALL, "call of " + call.service() + " by " + call.client());
        calls.put(unit.number(), call);
        return unit;
    }

    @Override
    public synchronized Unit unit(int number) {
        return units.get(number);
    }

    @Override
    public synchronized Step.Call callOf(int number) {
        Step.Call call = calls.get(number);
        if (call == null) {
            throw new IllegalArgumentException("unit " + number + " is no call");
        }
        return call;
    }

    @Override
    public synchronized void ended(Unit unit) {
        ended.put(unit.number(), true);
    }

    @Override
    public synchronized void failed(Unit unit, String reason) {
        ended.put(unit.number(), false);
        if (reason.startsWith(IN_DOUBT)) {
            inDoubt.add(unit.number());
        }
        events.add(unit.number() + " " + unit.what() + " failed: " + reason);
    }

    @Override
    public synchronized void scope(Unit unit, String transaction, History.View view) {
        scopes.put(unit.number(), new GlobalScope(transaction, view));
    }

    @Override
    public synchronized String write(Unit unit, Place place) {
        String mark = run + "-" + writes.size();
        writes.add(new History.Write(mark, unit, place));
        return mark;
    }

    /** Returns the run that has written the mark. */
    static String runOf(String mark) {
        return mark.substring(0, mark.lastIndexOf('-'));
    }

    @Override
    public URI url(Step.Service service) {
        return urls.apply(service);
    }

    @Override
    public void reached(KillPoint killPoint) {
        // Moments matter only for planned kills, which this class does not trigger.
    }

    /** Opens a unit that ends, at the latest, when the given process dies. */
    synchronized Unit open(@Nullable Unit parent, Unit.Kind kind, String description, String process) {
        Unit unit = open(parent, kind, description);
        processes.put(unit.number(), process);
        return unit;
    }

    /** Opens a call that ends, at the latest, when the calling process dies. */
    synchronized Unit call(Unit parent, Step.Call call, String process) {
        Unit unit = call(parent, call);
        processes.put(unit.number(), process);
        return unit;
    }

    /** Whether every unit has ended or belonged to one of the dead processes. */
    synchronized boolean isFinished(Set<String> dead) {
        return ended.size() + interrupted(dead).size() == units.size();
    }

    /** Returns the history of a run in which no process was killed. */
    synchronized History history() {
        return history(Set.of());
    }

    /**
     * Returns the history of the run.
     *
     * @param dead the processes that were killed
     */
    synchronized History history(Set<String> dead) {
        Set<Integer> unclear = new HashSet<>(interrupted(dead));
        unclear.addAll(inDoubt);
        return new History(writes, units, ended, unclear, scopes);
    }

    private Set<Integer> interrupted(Set<String> dead) {
        return units.stream()
                .map(Unit::number)
                .filter(number -> !ended.containsKey(number) && dead.contains(processes.getOrDefault(number, "")))
                .collect(Collectors.toSet());
    }

    /** Returns the global transactions that are known to have begun. */
    synchronized List<String> transactions() {
        return scopes.values().stream()
                .map(GlobalScope::transaction)
                .filter(transaction -> !transaction.isEmpty())
                .toList();
    }

    /** Returns readable descriptions of the failures, in order. */
    synchronized List<String> events() {
        return List.copyOf(events);
    }
}
