package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.transaction.Active;
import dev.concordat.coordinator.transaction.Branch;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Committing;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Decision;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The participants of a cut, and the branches that it has to order.
 *
 * @param exporters the address of the instance that takes the snapshots, by participant
 * @param writers those participants, and the stopped ones that are known to share a database with them. The drain waits for
 *     their commits. The exporters find the undelivered commits of any other participant in their databases
 * @param unrelated the participants that are known to use only other databases. The commits of all others are held back
 */
record CutScope(Map<String, String> exporters, Set<String> writers, Set<String> unrelated) implements CutCheck.Result {

    /** TCC and other resources end their branch ids with such a tag. A confirm may need a lock of a held transaction. */
    private static final Pattern OTHER_RESOURCE = Pattern.compile(".*\\.0[a-z][a-z0-9]{2,7}");

    /** A branch of a committed transaction that may not be visible in its database yet. */
    record OpenBranch(Committing transaction, Branch branch) {

        boolean isExecuted(Observation node) {
            if (node.executed().test(new Command.Acknowledge(transaction.id(), branch.id()))) {
                return true;
            }
            Branch current = node.state().table().find(transaction.id()) instanceof Committing committing
                    ? committing.branches().find(branch.id())
                    : null;
            return current == null || !current.isOpen();
        }
    }

    List<String> participants() {
        return List.copyOf(exporters.keySet());
    }

    /** Whether the command may decide to commit a branch in one of the databases. */
    boolean isAffectedBy(Command command, CoordinatorState state) {
        return command instanceof Command.DecideCommit commit
                && (commit.branches().stream().anyMatch(this::contains)
                        || (state.table().find(commit.id()) instanceof Active active
                                && active.branches().all().stream()
                                        .map(Branch::spec)
                                        .anyMatch(this::contains)));
    }

    /** Whether the effect is that of such a decision. */
    boolean isAffectedBy(Effect effect) {
        return effect instanceof Effect.Deliver order
                && order.delivery().decision() == Decision.COMMIT
                && !order.delivery().step()
                && contains(order.delivery().participant(), order.delivery().branch());
    }

    List<OpenBranch> openBranches(CoordinatorState state) {
        List<OpenBranch> open = new ArrayList<>();
        for (TransactionId id : state.table().unfinished()) {
            if (state.table().find(id) instanceof Committing committing) {
                committing.branches().all().stream()
                        .filter(branch -> branch.isOpen()
                                && writers.contains(branch.participant().value())
                                && contains(branch.spec()))
                        .forEach(branch -> open.add(new OpenBranch(committing, branch)));
            }
        }
        return open;
    }

    private boolean contains(BranchSpec branch) {
        return !branch.step() && branch.vote() != Vote.READ_ONLY && contains(branch.participant(), branch.branch());
    }

    private boolean contains(ParticipantName participant, BranchId branch) {
        return !unrelated.contains(participant.value())
                && !OTHER_RESOURCE.matcher(branch.value()).matches();
    }
}
