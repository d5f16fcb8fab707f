package dev.concordat.verification.pools.sessions;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.TransactionRules;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.springframework.beans.factory.BeanFactory;

/**
 * Stands in for the initiator and the coordinator of one global transaction, and runs its calls on the current thread. It tolerates
 * local rollbacks, as {@code @ToleratesRollback} does.
 */
final class Caller {

    static final ParticipantName CALLEE = new ParticipantName("shop");

    private static final TransactionRules RULES = new TransactionRules(true, PrepareMode.ON_REQUEST);

    private final BeanFactory callee;
    private final TransactionId transaction;
    private final Set<BranchKey> held = new LinkedHashSet<>();
    private final List<String> problems = new ArrayList<>();
    private int calls;

    Caller(BeanFactory callee) {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        this.transaction = TransactionId.of(System.currentTimeMillis(), random);
        this.callee = callee;
    }

    void call(Runnable work, boolean fails) {
        BranchRegistry registry = BranchRegistry.ofCall(new BranchId(Integer.toString(++calls)), CALLEE);
        BranchScope scope = new BranchScope(
                transaction, registry, Duration.ofMinutes(1), System::nanoTime, RULES, OwningCluster.STANDARD);
        scope.setPolicy(callee.getBean(ScopePolicy.class), false);
        try (BranchScope.Binding binding = scope.bind();
                BranchScope.Binding tolerance = LocalWorkResolver.tolerate()) {
            work.run();
        } finally {
            registry.seal();
            scope.enlistments().endAll(fails ? HeldEnlistment.Outcome.UNDONE : HeldEnlistment.Outcome.KEPT);
            scope.extensions().forEach(extension -> extension.afterResponse(!fails));
        }
        if (!fails) {
            registry.rollbackCause().ifPresent(cause -> problems.add("call " + calls + " is rollback-only: " + cause));
            registry.heldBranches()
                    .forEach(branch -> held.add(new BranchKey(transaction, new BranchId(branch.branch()))));
        }
    }

    /** Ends the branches that the responses have listed, and returns all that would have prevented a commit. */
    List<String> finish(boolean aborts) {
        Databases databases = callee.getBean(Databases.class);
        var resource = databases.resource();
        for (BranchKey branch : held) {
            if (aborts) {
                resource.rollback(branch);
                continue;
            }
            var outcome = resource.vote(branch);
            if (outcome.vote() == Vote.PREPARED) {
                resource.commit(branch);
            } else if (outcome.vote() == Vote.REFUSED) {
                problems.add("a branch refused: " + outcome.detail());
            }
        }
        for (var unlisted : resource.inDoubt()) {
            problems.add("the branch " + unlisted.branch().branch() + " was left");
            resource.rollback(unlisted.branch());
        }
        return problems;
    }
}
