package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import java.util.List;
import java.util.stream.Stream;

/**
 * The operator who aborted a transaction, and where it had work. The log often has no branch of a service's open transaction, so
 * the participants come from the services' reports.
 */
public record OperatorAbort(String operator, List<ParticipantName> participants) {

    public OperatorAbort {
        participants = participants.stream()
                .distinct()
                .sorted()
                .limit(Limits.MAX_BRANCHES)
                .toList();
    }

    OperatorAbort withParticipantsOf(List<BranchSpec> branches) {
        return new OperatorAbort(
                operator,
                Stream.concat(participants.stream(), branches.stream().map(BranchSpec::participant))
                        .toList());
    }
}
