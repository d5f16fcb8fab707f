package dev.concordat.verification.services.plan;

import dev.concordat.verification.services.plan.Step.Action;
import dev.concordat.verification.services.plan.Step.Route;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A request that runs steps in a global transaction, and optionally a second request. */
public record Plan(
        Set<Feature> features,
        Threading threading,
        ValueKind values,
        Ending ending,
        Style style,
        Repeat repeat,
        Set<Option> options,
        List<Step> steps) {

    public enum Feature {
        CONVERSATION,
        ONE_PHASE,
        LOCK,
        KEY,
        TCC,
        SAGA,
        CONSISTENT_READ,
        OUTBOX
    }

    public enum Threading {
        CALLER,
        ASYNC,
        VIRTUAL,
        REACTOR,
        WRAPPED_COMMON_POOL,
        COMMON_POOL
    }

    public enum ValueKind {
        RECORD,
        ENTITY,
        COLLECTION,
        NUMBER,
        TIME,
        JDK_OBJECT
    }

    public enum Ending {
        RETURN,
        UNCHECKED_EXCEPTION,
        CHECKED_EXCEPTION,
        /** The last call fails after its work, and the method repeats it. */
        RETRIED_CALL,
        /** The connection of the last call breaks after its work, and the method ignores that. */
        LOST_RESPONSE,
        /** The coordinator's response to the commit is lost. */
        LOST_DECISION,
        /** The coordinator responds to the commit with an abort. */
        REFUSED_COMMIT,
        TIMEOUT,
        /** The callee shuts down during the commit, or before that of a conversation, and restarts. */
        STOP,
        /** The callee loses its connections and its memory before the commit, and restarts. */
        KILL;

        boolean needsCall() {
            return this == RETRIED_CALL || this == LOST_RESPONSE || this == STOP || this == KILL;
        }
    }

    /** How the transaction begins. */
    public enum Style {
        TEMPLATE,
        ANNOTATION,
        BOTH_ANNOTATIONS,
        GRPC_HANDLER
    }

    /** The second request, which has the same steps and no fault. */
    public enum Repeat {
        NONE,
        SAME,
        OTHER_VALUE,
        /** Goes to a second bean of the same class. */
        OTHER_BEAN,
        /** Has another key, and arrives while the first request holds its lock. */
        OVERLAPPING
    }

    public enum Option {
        /** One local transaction encloses the steps. */
        ENCLOSED,
        RETURNS_ARGUMENT,
        /** Writes use another isolation level than the database's default. */
        OTHER_ISOLATION,
        /** Reads begin no local transaction. */
        BARE_READS,
        /** Plain requests read the rows beforehand. */
        WARM_CACHES,
        /** Plain requests read the rows before the decision, or change them during a consistent read. */
        BYSTANDER
    }

    public Plan {
        features = sortedCopy(features, Feature.class);
        options = sortedCopy(options, Option.class);
        steps = List.copyOf(steps);
    }

    private static <T extends Enum<T>> Set<T> sortedCopy(Set<T> values, Class<T> type) {
        Set<T> copy = EnumSet.noneOf(type);
        copy.addAll(values);
        return Collections.unmodifiableSet(copy);
    }

    public static Plan of(Threading threading, List<Step> steps) {
        return new Plan(
                Set.of(), threading, ValueKind.RECORD, Ending.RETURN, Style.TEMPLATE, Repeat.NONE, Set.of(), steps);
    }

    public boolean has(Feature feature) {
        return features.contains(feature);
    }

    public boolean has(Option option) {
        return options.contains(option);
    }

    public boolean hasStep(Predicate<Step> condition) {
        for (Step step : steps) {
            if (condition.test(step)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the features that are attributes of the annotation. */
    public Set<Feature> attributes() {
        Set<Feature> attributes = new TreeSet<>(features);
        attributes.removeAll(Set.of(Feature.ONE_PHASE, Feature.TCC, Feature.OUTBOX));
        return attributes;
    }

    /** Returns the index of the last remote step, or -1. */
    public int lastCall() {
        return steps.stream().map(Step::isRemote).toList().lastIndexOf(true);
    }

    public boolean isEnclosed() {
        return has(Option.ENCLOSED) || style == Style.BOTH_ANNOTATIONS;
    }

    public boolean returnsEntity() {
        return values == ValueKind.ENTITY && has(Option.RETURNS_ARGUMENT);
    }

    /** Returns a plan that applies an action to each of this plan's customers, except those of tries, which are not isolated. */
    public Plan onItsRows(Action action) {
        return of(
                Threading.CALLER,
                steps.stream()
                        .filter(step -> !step.action().isTry())
                        .map(step ->
                                new Step(action, step.isRemote() ? Route.CALL : Route.LOCAL, step.customer(), false))
                        .distinct()
                        .toList());
    }

    public Plan withoutFault() {
        return new Plan(features, threading, values, Ending.RETURN, style, repeat, options, steps);
    }
}
