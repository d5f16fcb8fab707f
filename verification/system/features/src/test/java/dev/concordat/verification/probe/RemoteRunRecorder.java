package dev.concordat.verification.probe;

import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.History.View;
import java.net.URI;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Records events at the {@link EventServer} in another process. Thread-safe. */
record RemoteRunRecorder(String run, EventClient line) implements RunRecorder {

    @Override
    public Unit open(@Nullable Unit parent, Unit.Kind kind, String description) {
        return enter(runRecorder -> runRecorder.open(parent, kind, description));
    }

    @Override
    public Unit call(Unit parent, Step.Call call) {
        return enter(runRecorder -> runRecorder.call(parent, call));
    }

    @Override
    public Unit unit(int number) {
        return enter(runRecorder -> runRecorder.unit(number));
    }

    @Override
    public Step.Call callOf(int number) {
        return enter(runRecorder -> runRecorder.callOf(number));
    }

    @Override
    public void ended(Unit unit) {
        send(runRecorder -> {
            runRecorder.ended(unit);
            return null;
        });
    }

    @Override
    public void failed(Unit unit, String reason) {
        send(runRecorder -> {
            runRecorder.failed(unit, reason);
            return null;
        });
    }

    @Override
    public void scope(Unit unit, String transaction, View view) {
        send(runRecorder -> {
            runRecorder.scope(unit, transaction, view);
            return null;
        });
    }

    @Override
    public String write(Unit unit, Place place) {
        return enter(runRecorder -> runRecorder.write(unit, place));
    }

    @Override
    public URI url(Step.Service service) {
        return enter(runRecorder -> runRecorder.url(service));
    }

    @Override
    public void reached(KillPoint killPoint) {
        send(runRecorder -> {
            runRecorder.reached(killPoint);
            return null;
        });
    }

    private void send(EventMessage.Note<@Nullable Object> note) {
        line.send(new EventMessage.Entry(run, note));
    }

    @SuppressWarnings("unchecked")
    private <T> T enter(EventMessage.Note<T> note) {
        return (T) Objects.requireNonNull(line.send(new EventMessage.Entry(run, note)));
    }
}
