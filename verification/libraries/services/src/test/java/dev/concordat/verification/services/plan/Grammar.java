package dev.concordat.verification.services.plan;

import dev.concordat.verification.services.plan.Plan.Ending;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Plan.Style;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.services.plan.Step.Action;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Decides which plans are correct programs according to the manual, and use all that they declare. */
record Grammar(Service service, Plan plan) {

    boolean isValid() {
        return fitsSettings()
                && usesWhatItDeclares()
                && fitsStyle()
                && fitsRepeat()
                && canRenderResult()
                && canRead()
                && fitsPool()
                && seesItsWrites();
    }

    private boolean fitsSettings() {
        return (!plan.has(Feature.CONSISTENT_READ) || service.has(Setting.SNAPSHOTS))
                && (!plan.has(Feature.ONE_PHASE) || service.has(Setting.ONE_PHASE_COMMIT));
    }

    private boolean usesWhatItDeclares() {
        return plan.hasStep(step -> step.action().isTry()) == (plan.has(Feature.TCC) || plan.has(Feature.SAGA))
                && plan.hasStep(step -> step.action() == Action.SEND) == plan.has(Feature.OUTBOX)
                && plan.hasStep(Step::offThread) == (plan.threading() != Threading.CALLER)
                && (plan.ending().needsCall()
                        ? plan.lastCall() >= 0
                        : !plan.has(Feature.ONE_PHASE) || plan.lastCall() < 0);
    }

    /** The application has an annotated method only for some attributes. */
    private boolean fitsStyle() {
        Set<Feature> attributes = plan.attributes();
        if (plan.ending() == Ending.TIMEOUT) {
            return plan.style() == Style.TEMPLATE;
        }
        if (plan.has(Feature.ONE_PHASE) && attributes.isEmpty()) {
            return plan.style() == Style.BOTH_ANNOTATIONS;
        }
        return switch (plan.style()) {
            case TEMPLATE -> true;
            case ANNOTATION -> !plan.has(Feature.CONSISTENT_READ) || attributes.size() == 1;
            case BOTH_ANNOTATIONS -> Set.of(Feature.KEY, Feature.LOCK).containsAll(attributes);
            case GRPC_HANDLER ->
                service.client() == Client.GRPC
                        && attributes.isEmpty()
                        && plan.ending() != Ending.CHECKED_EXCEPTION
                        && !plan.returnsEntity();
        };
    }

    private boolean fitsRepeat() {
        return switch (plan.repeat()) {
            case NONE -> true;
            case SAME -> plan.has(Feature.KEY) || plan.has(Feature.LOCK);
            case OTHER_VALUE -> plan.has(Feature.KEY);
            case OTHER_BEAN -> plan.has(Feature.KEY) && plan.style() != Style.TEMPLATE;
            case OVERLAPPING ->
                plan.has(Feature.LOCK)
                        && !plan.returnsEntity()
                        && Set.of(
                                        Ending.RETURN,
                                        Ending.UNCHECKED_EXCEPTION,
                                        Ending.CHECKED_EXCEPTION,
                                        Ending.REFUSED_COMMIT)
                                .contains(plan.ending());
        };
    }

    /** Lazy associations need open-in-view, and show what is committed when they are first loaded. */
    private boolean canRenderResult() {
        return !plan.returnsEntity()
                || !service.usesJpa()
                || (service.access() == Access.JPA_OPEN_IN_VIEW
                        && !plan.has(Feature.CONSISTENT_READ)
                        && !plan.hasStep(step ->
                                step.row() == 0 && (step.action().isTry() || step.action() == Action.PREFETCH)));
    }

    /** A bare read needs auto-commit, a session for lazy associations, and no writes of a conversation. */
    private boolean canRead() {
        return !plan.has(Option.BARE_READS)
                || !(service.has(Setting.AUTO_COMMIT_OFF)
                        || plan.has(Feature.CONVERSATION)
                        || service.access() == Access.JPA
                        || (service.usesJpa()
                                && (plan.threading() != Threading.CALLER
                                        || service.client() == Client.GRPC
                                        || plan.has(Feature.CONSISTENT_READ))));
    }

    /** A request must not wait for a connection that only its own end would free. */
    private boolean fitsPool() {
        boolean openInView = service.access() == Access.JPA_OPEN_IN_VIEW;
        long held = Stream.of(
                        openInView || plan.isEnclosed(),
                        plan.has(Feature.CONVERSATION) || plan.has(Feature.CONSISTENT_READ),
                        openInView && plan.repeat() == Repeat.OVERLAPPING)
                .filter(Boolean::booleanValue)
                .count();
        boolean needsAnother = plan.has(Option.BYSTANDER)
                || plan.hasStep(step -> step.offThread() || step.action().isTry());
        return !service.has(Setting.SMALL_POOL) || held + (needsAnother ? 1 : 0) <= 2;
    }

    /** A prepared write is invisible and locked, so only its own local transaction or conversation may build on it. */
    private boolean seesItsWrites() {
        List<Step> steps = plan.steps();
        return IntStream.range(0, steps.size())
                .allMatch(i -> steps.subList(0, i).stream().allMatch(earlier -> mayFollow(earlier, steps.get(i))));
    }

    private boolean mayFollow(Step earlier, Step later) {
        if (earlier.row() != later.row()) {
            return true;
        }
        if (earlier.action().isTry() || later.action().isTry()) {
            return false;
        }
        boolean sameThread = !earlier.offThread() && !later.offThread();
        if (plan.isEnclosed() && !later.isRemote()) {
            // These would be concurrent transactions, which leave stale rows in MyBatis' cache even without the
            // starter.
            return sameThread || (!earlier.action().writes() && !later.action().writes());
        }
        if (!earlier.action().writes() || later.action() == Action.PREFETCH) {
            return true;
        }
        return plan.has(Feature.CONVERSATION) && (sameThread || plan.threading() != Threading.COMMON_POOL);
    }
}
