package dev.concordat.participant.internal.transaction.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.branch.CompletionIntent;
import dev.concordat.participant.internal.transaction.branch.LocalBranches;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LocalWorkResolverTest {

    @Test
    void takesNoPlainRepeatForTheRetryOfABranch() {
        BranchRegistry registry = BranchRegistry.ofInitiator(new ParticipantName("travel"), false);
        BranchScope scope = TestDefaults.scope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                registry,
                Duration.ofMinutes(5),
                System::nanoTime);

        LocalBranches local = registry.local();
        BranchScope.Binding binding = scope.bind();
        try {
            local.recordRollback(local.open(), LocalWorkResolver.of("item"));
            local.recordVote(local.open(), Vote.PREPARED, LocalWorkResolver.of("item"), "");
        } finally {
            binding.close();
        }

        assertThat(registry.sealForCompletion()).isInstanceOf(CompletionIntent.Abort.class);
    }
}
