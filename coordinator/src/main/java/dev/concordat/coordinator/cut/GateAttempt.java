package dev.concordat.coordinator.cut;

import dev.concordat.protocol.GateView;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps this cluster's gate closed while the caller takes a cut at another cluster. */
final class GateAttempt implements CutAttempt {

    private final String id;
    private final CutWaiter waiter;
    private final GateView view;
    private boolean drained;
    private Consumer<CutCall.Response> validation = response -> {};

    GateAttempt(String id, CutWaiter waiter, GateView view) {
        this.id = id;
        this.waiter = waiter;
        this.view = view;
    }

    boolean hasId(String other) {
        return id.equals(other);
    }

    boolean hasToken(@Nullable String token) {
        return Objects.equals(view.token(), token);
    }

    void awaitValidation(Consumer<CutCall.Response> respond) {
        validation = respond;
    }

    @Override
    public void export() {
        drained = true;
        waiter.respond().accept(new CutCall.Response(null, view, null));
    }

    @Override
    public void succeed(long now) {
        validation.accept(CutCall.Response.OK);
    }

    @Override
    public List<CutWaiter> abandon(String reason) {
        validation.accept(CutCall.Response.failed(reason));
        return drained ? List.of() : List.of(waiter);
    }
}
