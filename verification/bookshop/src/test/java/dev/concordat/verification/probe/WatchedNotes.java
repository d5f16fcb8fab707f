package dev.concordat.verification.probe;

import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.History.View;
import java.net.URI;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records one process's events in a run's journal and reports the moments that it reaches.
 *
 * @param journal the run's journal
 * @param process the reporting process
 * @param moments receives each moment after it is recorded
 */
record WatchedNotes(Journal journal, String process, Consumer<Moment> moments) implements Notes {

    @Override
    public String run() {
        return journal.run();
    }

    @Override
    public Unit open(@Nullable Unit parent, Unit.Kind kind, String what) {
        Unit unit = journal.open(parent, kind, what, process);
        moments.accept(Moment.STEP);
        return unit;
    }

    @Override
    public Unit call(Unit parent, Step.Call call) {
        Unit unit = journal.call(parent, call, process);
        moments.accept(Moment.STEP);
        return unit;
    }

    @Override
    public Unit unit(int number) {
        return journal.unit(number);
    }

    @Override
    public Step.Call callOf(int number) {
        return journal.callOf(number);
    }

    @Override
    public void ended(Unit unit) {
        journal.ended(unit);
        moments.accept(Moment.STEP);
    }

    @Override
    public void failed(Unit unit, String why) {
        journal.failed(unit, why);
        moments.accept(Moment.STEP);
    }

    @Override
    public void scope(Unit unit, String transaction, View view) {
        journal.scope(unit, transaction, view);
        moments.accept(view != View.UNKNOWN && unit.parent() == null ? Moment.OUTCOME_KNOWN : Moment.STEP);
    }

    @Override
    public String write(Unit unit, Place place) {
        String mark = journal.write(unit, place);
        moments.accept(Moment.STEP);
        return mark;
    }

    @Override
    public URI url(Step.Service service) {
        return journal.url(service);
    }

    @Override
    public void reached(Moment moment) {
        moments.accept(moment);
    }
}
