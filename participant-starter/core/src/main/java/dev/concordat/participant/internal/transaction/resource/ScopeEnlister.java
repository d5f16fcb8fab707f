package dev.concordat.participant.internal.transaction.resource;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.participant.internal.transaction.branch.StepIds;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.participant.internal.transaction.context.SagaContext;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.guard.Guards;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.Enlistment;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.protocol.BranchId;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Enlists branches of the registered resources in the scope that is bound to the current thread. Thread-safe. */
public final class ScopeEnlister implements Enlister {

    private final Predicate<String> registered;
    private final Function<BranchScope, @Nullable String> admission;
    private final ContextlessWork contextless;

    /**
     * Creates an enlister.
     *
     * @param registered whether phase two has a resource of that name
     * @param admission returns why no branch of the transaction may begin now, or null if one may
     * @param contextless handles tasks without a transaction context
     */
    public ScopeEnlister(
            Predicate<String> registered,
            Function<BranchScope, @Nullable String> admission,
            ContextlessWork contextless) {
        this.contextless = contextless;
        this.registered = registered;
        this.admission = admission;
    }

    @Override
    public Optional<Enlistment> enlist(ParticipantResource resource, String operation) {
        BranchScope scope = BranchScope.current().orElse(null);
        if (scope == null) {
            contextless.check("work in the resource '" + resource.name() + "'");
            return Optional.empty();
        }
        if (scope.isReadOnly()) {
            throw Guards.WRITES.rejectWrite(scope, "it tried to enlist the resource '" + resource.name() + "'", null);
        }
        try {
            admit(scope, resource);
        } catch (BranchRefusedException refused) {
            scope.branches().local().recordRefusedEnlistment();
            scope.branches().local().recordRollback(LocalWorkResolver.of(operation));
            throw refused;
        }
        BranchId branch = open(scope, resource.name(), operation);
        return Optional.of(
                new ScopeEnlistment(scope, branch, LocalWorkResolver.of(operation), StoredKeys.appliesTo(resource)));
    }

    /** Continues a branch whose work has failed and may have left something behind, for another attempt at that work. */
    public static Enlistment reopen(
            BranchScope scope, BranchId branch, ParticipantResource resource, String operation) {
        if (scope.timeLeft().isZero()) {
            throw Guards.refuse(scope.transaction(), "it has timed out");
        }
        LocalWork work = LocalWorkResolver.of(operation);
        scope.branches().local().reopen(branch);
        return new ScopeEnlistment(scope, branch, work, StoredKeys.appliesTo(resource));
    }

    private static BranchId open(BranchScope scope, String resource, String operation) {
        SagaContext saga = SagaContext.of(scope).orElse(null);
        if (saga == null || !StepIds.isStepResource(resource)) {
            return scope.branches().local().openIn(ResourceTag.of(resource));
        }
        BranchId step = scope.branches().local().openIn(StepIds.tagOf(resource));
        try {
            saga.enlistStep(step, StepIds.nameIn(operation));
        } catch (RuntimeException e) {
            scope.branches().local().recordRollback(step, LocalWorkResolver.of(operation));
            throw e;
        }
        return step;
    }

    private void admit(BranchScope scope, ParticipantResource resource) {
        if (!registered.test(resource.name())) {
            throw Guards.refuse(
                    scope.transaction(),
                    "the resource '" + resource.name() + "' is not a bean, so its branches could not be finished."
                            + " Declare it as a bean of type ParticipantResource");
        }
        if (scope.timeLeft().isZero()) {
            throw Guards.refuse(scope.transaction(), "it has timed out");
        }
        String refusal = admission.apply(scope);
        if (refusal != null) {
            throw BranchRefusedException.overloaded(scope.transaction(), refusal, null);
        }
    }
}
