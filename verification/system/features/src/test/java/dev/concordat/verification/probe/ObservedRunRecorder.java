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
record ObservedRunRecorder(Journal journal, String process, Consumer<KillPoint> moments) implements RunRecorder {

    @Override
    public String run() {
        return journal.run();
    }

    @Override
    public Unit open(@Nullable Unit parent, Unit.Kind kind, String description) {
        Unit unit = journal.open(parent, kind, description, process);
        moments.accept(KillPoint.STEP);
        return unit;
    }

    @Override
    public Unit call(Unit parent, Step.Call call) {
        Unit unit = journal.call(parent, call, process);
        moments.accept(KillPoint.STEP);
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
        moments.accept(KillPoint.STEP);
    }

    @Override
    public void failed(Unit unit, String reason) {
        journal.failed(unit, reason);
        moments.accept(KillPoint.STEP);
    }

    @Override
    public void scope(Unit unit, String transaction, View view) {
        journal.scope(unit, transaction, view);
        moments.accept(view != View.UNKNOWN && unit.parent() == null ? KillPoint.OUTCOME_KNOWN : KillPoint.STEP);
    }

    @Override
    public String write(Unit unit, Place place) {
        String mark = journal.write(unit, place);
        moments.accept(KillPoint.STEP);
        return mark;
    }

    @Override
    public URI url(Step.Service service) {
        return journal.url(service);
    }

    @Override
    public void reached(KillPoint killPoint) {
        moments.accept(killPoint);
    }
}
