package dev.concordat.participant.internal.transaction.initiator;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.internal.coordinator.client.CoordinatorClient;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.demarcation.ApplicationRules;
import dev.concordat.participant.internal.transaction.demarcation.CallerState;
import dev.concordat.participant.internal.transaction.demarcation.OptionRules;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeature;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeatures;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.testapp.TestDefaults;
import java.util.List;
import org.springframework.transaction.PlatformTransactionManager;

/** Creates initiators and templates without an application context. */
final class Initiators {

    private Initiators() {}

    static Initiator of(CoordinatorClient client, InitiatorSettings settings) {
        return of(TestDefaults.clusters(client), settings);
    }

    static Initiator of(Clusters clusters, InitiatorSettings settings) {
        return new Initiator(clusters, settings, new IncompleteCommits(System::nanoTime), () -> OwnBranches.NONE);
    }

    static BranchScope begin(Initiator initiator, GlobalTransactionOptions options) {
        return initiator.begin(options, OptionRules.plan(options, CallerState.NONE));
    }

    static GlobalTransactionTemplate template(
            Initiator initiator, List<PlatformTransactionManager> managers, TransactionFeature... features) {
        return new CoordinatedTransactionTemplate(
                initiator,
                TransactionFeatures.of(features),
                () -> managers,
                ScopePolicy.DEFAULT,
                ContextlessWork.rejecting(),
                ApplicationRules.NONE);
    }
}
