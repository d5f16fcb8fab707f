package dev.concordat.verification.services.script;

import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.services.script.Operation.Boundary;
import java.util.List;
import java.util.stream.Stream;

/**
 * A position in a script.
 *
 * @param setup the libraries and settings of all services
 * @param methods the annotated methods that this request is in
 * @param caller the position of the call that made this request, or null
 */
record Place(Service setup, int service, List<Boundary> methods, Place caller) {

    Place in(Boundary boundary) {
        return new Place(
                setup,
                service,
                Stream.concat(methods.stream(), Stream.of(boundary)).toList(),
                caller);
    }

    List<Place> callers() {
        return Stream.iterate(caller, place -> place != null, Place::caller).toList();
    }

    int depth() {
        return methods.size() + (caller == null ? 0 : 1 + caller.depth());
    }

    /** Returns the method that has begun the local transaction, or {@code NONE}. */
    Boundary transaction() {
        return methods.stream()
                .filter(Boundary::requiresLocalTransaction)
                .findFirst()
                .orElse(Boundary.NONE);
    }

    boolean isSynchronized() {
        return methods.stream().anyMatch(method -> method != Boundary.GLOBAL);
    }

    boolean isInView() {
        return setup.access() == Access.JPA_OPEN_IN_VIEW
                && (caller == null || setup.client().usesServlets());
    }

    /** Whether a waiting request of this service has a persistence context. */
    boolean isCallBackToOpenContext() {
        return setup.usesJpa()
                && callers().stream()
                        .anyMatch(waiting ->
                                waiting.service == service && (waiting.isSynchronized() || waiting.isInView()));
    }

    /** MyBatis commits each statement, unless Spring keeps its session. */
    boolean commitsStatements() {
        boolean usesMyBatis = setup.access() == Access.MYBATIS || setup.access() == Access.MYBATIS_PLUS;
        return !setup.has(Setting.AUTO_COMMIT_OFF) || (usesMyBatis && !isSynchronized());
    }
}
