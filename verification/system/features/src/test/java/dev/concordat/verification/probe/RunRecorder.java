package dev.concordat.verification.probe;

import dev.concordat.verification.probe.History.Place;
import dev.concordat.verification.probe.History.View;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** The interface through which a service records the events of a run. Thread-safe. */
interface RunRecorder {

    /** Returns the name of the run. */
    String run();

    /** Records the start of a unit. */
    Unit open(@Nullable Unit parent, Unit.Kind kind, String description);

    /** Records the start of a call, which the callee retrieves by its unit number. */
    Unit call(Unit parent, Step.Call call);

    /** Returns the unit with the given number. */
    Unit unit(int number);

    /** Returns the call that the callee of the given unit must execute. */
    Step.Call callOf(int number);

    /** Records that the unit succeeded. */
    void ended(Unit unit);

    /** Records that the unit failed. */
    void failed(Unit unit, String reason);

    /** Records that the unit failed with an exception. */
    default void failed(Unit unit, Throwable reason) {
        failed(unit, reason.toString());
    }

    /** Records the initiator's view of a global transaction. */
    void scope(Unit unit, String transaction, View view);

    /** Records a row that is about to be written, and returns its mark. */
    String write(Unit unit, Place place);

    /** Returns the base URL of an instance of the service. */
    URI url(Step.Service service);

    /** Reports that the run has reached a moment. */
    void reached(KillPoint killPoint);
}
