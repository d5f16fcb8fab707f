package dev.concordat.verification.boot42;

import dev.concordat.participant.internal.jdbc.datasource.JdbcHolderLocator;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.demarcation.TransactionFeatures;
import dev.concordat.participant.internal.transaction.incoming.EarlierExecutions;
import dev.concordat.participant.internal.transaction.incoming.HolderLocator;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.internal.transaction.incoming.Withdrawal;
import dev.concordat.protocol.ParticipantName;

/** Creates the incoming calls of an instance with the standard cluster, no database and no features. */
final class SingleInstance {

    private SingleInstance() {}

    static IncomingCalls calls(ParticipantName participant) {
        return calls(participant, "alone", new JdbcHolderLocator(participant, () -> null, () -> {
            throw new AssertionError("an instance without a database has no holders");
        }));
    }

    static IncomingCalls calls(ParticipantName participant, String instance, HolderLocator holders) {
        return calls(participant, instance, holders, ScopePolicy.DEFAULT);
    }

    static IncomingCalls calls(
            ParticipantName participant, String instance, HolderLocator holders, ScopePolicy policy) {
        return new IncomingCalls(
                participant,
                id -> id == null ? OwningCluster.STANDARD : null,
                scope -> null,
                Withdrawal.NONE,
                instance,
                holders,
                TransactionFeatures.of(),
                policy,
                new EarlierExecutions(),
                new KnownHeaders());
    }
}
