package dev.concordat.model;

import static dev.concordat.model.Feature.Ages;
import static dev.concordat.model.Feature.Begins;
import static dev.concordat.model.Feature.Holds;
import static dev.concordat.model.Feature.Inquires;
import static dev.concordat.model.Feature.Lossy;
import static dev.concordat.model.Feature.Operators;
import static dev.concordat.model.Feature.Pushes;
import static dev.concordat.model.Feature.Rounds;

import java.util.List;
import java.util.Set;

/**
 * A mutant of the model: a deliberately broken protocol rule, with the property that it must violate. Two terms and two
 * branches are enough to find each violation.
 */
@SuppressWarnings("ImmutableEnumChecker") // the collections are not shared
enum ModelMutant {
    EARLY_FORGETTING("forgets an unacknowledged commit", Property.Atomicity, Ages),
    EARLY_FORGETTING_ITSELF("forgets an unacknowledged commit", Property.CommitRemembered, Ages),
    FORGETTING_THE_RESOLVED("forgets what an operator resolved", Property.ResolvedRemembered, Ages, Operators),
    EARLY_DELIVERY("delivers what is only proposed", Property.Atomicity),
    EARLY_DELIVERY_ITSELF("delivers what is only proposed", Property.OnlyAppliedIsDelivered),
    UNSAFE_PRESUMPTION("presumes abort without an entry", Property.Atomicity),
    UNSAFE_PRESUMPTION_ITSELF("presumes abort without an entry", Property.NoAbortOfWhatCouldCommit),
    ABORT_OF_AN_ACTIVE("tells abort of an active transaction", Property.NoAbortOfWhatCouldCommit, Begins),
    LAST_DECISION_WINS("lets the last decision win", Property.OneDecision),
    DECIDING_ANEW("decides a forgotten identifier anew", Property.OneDecision, Ages),
    SILENCE_IS_A_VOTE("takes silence for a vote", Property.Unanimity, Rounds),
    FALSE_VOTE("votes without having prepared", Property.Unanimity),
    LATE_ENLISTMENT("overlooks who enlisted meanwhile", Property.FrozenList, Begins),
    LOST_CALL("commits in spite of a lost call", Property.NothingLeftOut),
    EARLY_ANSWER("answers before it is applied", Property.ResponsesAreFinal),
    GIVING_UP_TOO_EARLY("gives up what a node has taken", Property.ResponsesAreFinal),
    NO_FENCE_BETWEEN_LEADERS("lets a deposed leader write", Property.StaleLeaderFenced),
    NO_DEADLINE("commits after the deadline", Property.DeadlineKept, Begins),
    NOT_FOUND_IS_DONE("takes not found for done", Property.CommitProven) {
        @Override
        int losses() {
            return 1;
        }
    },
    HAZARD_IS_DONE("takes a hazard for an acknowledgement", Property.CommitProven) {
        @Override
        int losses() {
            return 1;
        }
    },
    NO_TOMBSTONE("aborts without a tombstone", Property.AbortLeavesNothing),
    TOMBSTONE_OVERLOOKED("prepares in spite of a tombstone", Property.AbortLeavesNothing),
    REFUSAL_WITHOUT_TOMBSTONE("refuses without a tombstone", Property.RefusalIsFinal, Rounds),
    NEW_CONNECTION("goes on over a new connection", Property.ConversationWhole, Rounds, Holds),
    CALL_AFTER_THE_VOTE("answers a call after the vote", Property.ConversationWhole, Begins, Rounds, Holds),
    ANOTHER_LIFE("prepares what another life held", Property.ConversationWhole, Rounds, Holds),
    OPENED_AGAIN("opens again what it has ended", Property.ConversationWhole, Rounds, Holds),
    CALL_TWICE("carries out a call again", Property.EachCallOnce, Rounds, Holds),
    HELD_FOR_EVER("holds a branch for ever", Property.EveryHeldBranchEnds, Rounds, Holds),
    LEAVING_ALONE("rolls back a prepared branch alone", Property.NoUnilateralExit),
    LOST_DEADLINE("loses a deadline", Property.EveryBegunTransactionIsDecided, Begins, Lossy),
    SILENT_ABOUT_STRANGERS("leaves out whom a decision does not name", Property.EveryPreparedBranchEnds, Lossy),
    /** Runs without inquiries, which would hide the defect by fetching the decision. */
    SENT_IS_DONE("takes what was sent for done", Property.EveryCommitArrives, Lossy) {
        @Override
        Set<Feature> features() {
            return Configuration.features(Pushes, Lossy);
        }
    },
    /**
     * Disables inquiries instead of breaking a rule. Without them, branches of an undecided transaction stay prepared.
     */
    NOBODY_ASKS(Configuration.NONE, Property.EveryPreparedBranchEnds, Lossy) {
        @Override
        Set<Feature> features() {
            return Configuration.features(Pushes, Lossy);
        }
    },
    NOBODY_DELIVERS(Configuration.NONE, Property.EveryCommitArrives, Lossy) {
        @Override
        Set<Feature> features() {
            return Configuration.features(Lossy);
        }
    };

    private final String text;
    private final Property violated;
    private final Set<Feature> features;

    ModelMutant(String text, Property violated, Feature... more) {
        this.text = text;
        this.violated = violated;
        this.features = Configuration.features(more);
        this.features.add(Pushes);
        this.features.add(Inquires);
    }

    /** Returns the rule's name in the module, the argument of {@code Breaks}. */
    String text() {
        return text;
    }

    Property violated() {
        return violated;
    }

    Set<Feature> features() {
        return features;
    }

    int losses() {
        return 0;
    }

    Configuration configuration() {
        int branches = violated.kind() == Property.Kind.LIVENESS ? 1 : 2;
        return new Configuration(name(), branches, 2, losses(), features(), text, List.of(violated));
    }
}
