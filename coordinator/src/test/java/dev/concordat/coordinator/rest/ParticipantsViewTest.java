package dev.concordat.coordinator.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the view of a participant, which is derived from the log so that it is the same on every node. */
class ParticipantsViewTest {

    private static final ParticipantName BANK = new ParticipantName("bank");
    private static final LogTime NOW = new LogTime(System.currentTimeMillis());

    private CoordinatorState state = CoordinatorState.empty();

    private void apply(Command command) {
        state = Protocol.apply(state, command, NOW).state();
    }

    private ParticipantsView.ParticipantView bank() {
        return ParticipantsView.of(state, Instant.EPOCH).participants().getFirst();
    }

    private void abort(int number, Vote vote) {
        BranchSpec branch = new BranchSpec(new BranchId("1"), BANK, null, vote);
        apply(new Command.DecideAbort(Samples.id(number), AbortReason.REQUESTED, null, List.of(branch)));
    }

    @Test
    void abortIsPendingUntilTheParticipantAcknowledgesIt() {
        abort(1, Vote.PREPARED);
        abort(2, Vote.PREPARED);
        assertThat(bank().inDoubt()).isEqualTo(2);

        apply(new Command.Acknowledge(Samples.id(1), new BranchId("1")));

        assertThat(bank().inDoubt()).isEqualTo(1);
    }

    @Test
    void circuitIsOpenFromTheOutageReportUntilTheOutageEnds() {
        apply(new Command.Register(BANK, "a", "http://localhost:1", Duration.ofSeconds(15)));
        assertThat(bank().circuit()).isEqualTo("closed");

        apply(new Command.ReportReach(BANK, "refused"));
        assertThat(bank().circuit()).isEqualTo("open");

        apply(new Command.ReportReach(BANK, null));
        assertThat(bank().circuit()).isEqualTo("closed");
    }
}
