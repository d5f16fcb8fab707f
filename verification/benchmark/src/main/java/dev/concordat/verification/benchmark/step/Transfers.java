package dev.concordat.verification.benchmark.step;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.nio.ByteBuffer;
import java.util.List;

/** Creates benchmark transactions like those of the sample: a transfer from one bank to the other. */
final class Transfers {

    static final BranchId DEBIT = new BranchId("1");
    static final BranchId CREDIT = new BranchId("2");

    private static final long NOW = System.currentTimeMillis();

    private Transfers() {}

    /** Returns an id that is always the same for the same number. */
    static TransactionId id(int number) {
        return TransactionId.of(
                NOW,
                ByteBuffer.allocate(TransactionId.RANDOM_BYTES).putInt(number).array());
    }

    /** Returns the commit command that an initiator sends after both branches have voted. */
    static Command.DecideCommit commit(int number) {
        return new Command.DecideCommit(
                id(number),
                List.of(
                        new BranchSpec(DEBIT, new ParticipantName("bank-a"), null, Vote.PREPARED),
                        new BranchSpec(CREDIT, new ParticipantName("bank-b"), null, Vote.PREPARED)));
    }
}
