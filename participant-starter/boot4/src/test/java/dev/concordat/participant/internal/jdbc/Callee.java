package dev.concordat.participant.internal.jdbc;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.VoteOutcome;
import dev.concordat.participant.testapp.RefusedVoteException;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs work as an incoming call, under the transaction and the branch id of a key. Work that throws is undone. */
public final class Callee {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Callee() {}

    /** Runs a call of a conversation, and returns the branches that stay open until their vote. */
    public static List<BranchKey> hold(BranchKey key, Runnable work) {
        return hold(key, TIMEOUT, work);
    }

    public static List<BranchKey> hold(BranchKey key, Duration timeout, Runnable work) {
        return call(key, TestRules.CONVERSATION, timeout, work).sealAndReport().branches().stream()
                .filter(entry -> entry.vote() != Vote.READ_ONLY)
                .map(entry -> key.withBranch(entry.branch()))
                .toList();
    }

    /** Runs a call of a conversation, requests the votes, and returns the branches that are prepared. */
    public static List<BranchKey> prepare(ParticipantResource resource, BranchKey key, Runnable work) {
        List<BranchKey> prepared = new ArrayList<>();
        for (BranchKey branch : hold(key, work)) {
            VoteOutcome outcome = resource.vote(branch);
            if (outcome.vote() == Vote.REFUSED) {
                throw new RefusedVoteException(outcome.detail());
            }
            if (outcome.vote() == Vote.PREPARED) {
                prepared.add(branch);
            }
        }
        return prepared;
    }

    /** Runs a call with early prepare, and returns the branches that it has prepared. */
    public static List<BranchKey> prepareEarly(BranchKey key, Runnable work) {
        return call(key, TestRules.EARLY_PREPARE, work).local().prepared().stream()
                .map(key::withBranch)
                .toList();
    }

    /** Runs a call with these rules, and returns its registry. */
    public static BranchRegistry call(BranchKey key, TransactionRules rules, Runnable work) {
        return call(key, rules, TIMEOUT, work);
    }

    private static BranchRegistry call(BranchKey key, TransactionRules rules, Duration timeout, Runnable work) {
        BranchRegistry registry = BranchRegistry.ofCall(key.branch(), JdbcFixture.OWNER.participant());
        BranchScope scope = TestDefaults.scope(key.transaction(), registry, timeout, System::nanoTime, rules);
        HeldEnlistment.Outcome outcome = HeldEnlistment.Outcome.UNDONE;
        try (BranchScope.Binding binding = scope.bind()) {
            work.run();
            outcome = HeldEnlistment.Outcome.KEPT;
        } finally {
            scope.enlistments().endAll(outcome);
        }
        return registry;
    }
}
