package dev.concordat.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.cli.client.Invocation;
import dev.concordat.protocol.BranchView;
import dev.concordat.protocol.TimelineEvent;
import dev.concordat.protocol.TransactionView;
import dev.concordat.protocol.internal.CallCount;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the text that the command line prints for one transaction. */
class TransactionTextTest {

    private static final String ID = "01M7Z66XP0TCR9DVA21MSKNSQF";
    private static final Instant CREATED = Instant.parse("2026-11-21T14:00:00Z");
    private static final Instant NOW = CREATED.plusSeconds(81);
    private static final Invocation HERE =
            new Invocation("/opt/concordat.jar", List.of(URI.create("http://n1:8700/"), URI.create("http://n2:8700/")));

    private static BranchView branch(String name, String state, @Nullable String error) {
        return new BranchView(
                name, "bank-" + name, "prepared", state, 7, error, NOW.plusSeconds(9), null, null, null, null);
    }

    private static TransactionView view(String status, @Nullable String decision, BranchView... branches) {
        return new TransactionView(
                ID,
                "transfer",
                null,
                status,
                decision,
                null,
                null,
                CREATED,
                CREATED.plusSeconds(60),
                decision == null ? null : CREATED.plusSeconds(1),
                null,
                List.of(branches),
                List.of(new TimelineEvent(CREATED, "begun", "a\u001b[2Jb")),
                null,
                null,
                null);
    }

    private static String text(TransactionView view) {
        return TransactionText.of(view, NOW, HERE);
    }

    @Test
    void outputEndsWithTheCommandToRun() {
        String text =
                text(view("committing", "commit", branch("a", "committed", null), branch("b", "prepared", "gone")));

        assertThat(text)
                .contains("COMMITTING", "1 branch has not acknowledged", "last error: gone", "in 9 s", "81 s ago")
                .contains("Start bank-b if it is down")
                .contains("\n    java -jar /opt/concordat.jar retry " + ID
                        + " --coordinator=http://n1:8700,http://n2:8700\n")
                .contains("Only if bank-b will never come back")
                .endsWith(" resolve " + ID + " b --outcome=aborted '--reason=SAY WHAT YOU SAW'"
                        + " --coordinator=http://n1:8700,http://n2:8700\n");
    }

    @Test
    void missingCallAsksForACheckOfTheData() {
        TimelineEvent decided =
                new TimelineEvent(CREATED, "abort-decided", "vote-refused: " + CallCount.mismatch(2, 1));
        TransactionView view = new TransactionView(
                ID,
                null,
                null,
                "aborted",
                "abort",
                "vote-refused",
                null,
                CREATED,
                null,
                CREATED,
                CREATED,
                List.of(),
                List.of(decided),
                null,
                null,
                null);

        assertThat(text(view)).contains("Check the data").doesNotContain("Nothing", "none of its work");
    }

    @Test
    void suggestsRetryOrResolveForAHazard() {
        assertThat(text(view("committing", "commit", branch("b", "hazard", "no row"))))
                .contains(" retry " + ID, " resolve " + ID + " b --outcome=committed '--reason=", "--outcome=aborted");
    }

    @Test
    void explainsTheLastDeliveryError() {
        assertThat(text(view("aborting", "abort", branch("b", "prepared", "retry: no slots"))))
                .contains("bank-b is running but cannot execute the decision");
        assertThat(text(view("committing", "commit", branch("b", "prepared", "status 409: Foreign cluster"))))
                .contains("concordat.cluster-id");
        assertThat(text(view("committing", "commit", branch("b", "prepared", null))))
                .contains("is being delivered to bank-b");
    }

    @Test
    void activeTransactionPastItsDeadlineIndicatesAMissingLeader() {
        assertThat(text(view("active", null, branch("b", "prepared", null))))
                .contains("the cluster has no leader", " doctor");
        assertThat(TransactionText.of(view("active", null), CREATED.plusSeconds(5), HERE))
                .contains("it is aborted in 55 s")
                .contains("no branches");
    }

    @Test
    void escapesTerminalControlCharacters() {
        assertThat(text(view("active", null))).contains("a\\u{1b}[2Jb").doesNotContain("\u001b");
    }

    @Test
    void retryIsPendingUntilTheBranchHasANewAttempt() {
        TransactionView before = view("committing", "commit", branch("b", "prepared", "gone"));
        BranchView later =
                new BranchView("b", "bank-b", "prepared", "prepared", 8, "gone", null, null, null, null, null);

        assertThat(RetryCommand.isInFlight(before, before)).isTrue();
        assertThat(RetryCommand.isInFlight(before, view("committing", "commit", later)))
                .isFalse();
        assertThat(RetryCommand.isInFlight(before, view("committing", "commit", branch("b", "hazard", null))))
                .isFalse();
    }

    @Test
    void warnsWhenAResolutionContradictsTheDecision() {
        TransactionView view = view("committing", "commit", branch("b", "hazard", null));

        assertThat(ResolveCommand.describeConsequences(view, view.branches().getFirst(), "aborted"))
                .contains("contradicts the decision");
        assertThat(ResolveCommand.describeConsequences(view, view.branches().getFirst(), "committed"))
                .doesNotContain("contradicts");
    }

    @Test
    void countsPendingBranchesPerParticipantWorstFirst() {
        TransactionView older = view("committing", "commit", branch("a", "prepared", null), branch("b", "hazard", "x"));
        TransactionView younger = new TransactionView(
                "01M7Z66XP1TCR9DVA21MSKNSQF",
                null,
                null,
                "aborting",
                "abort",
                null,
                null,
                CREATED,
                null,
                CREATED.plusSeconds(2),
                null,
                List.of(branch("a", "prepared", "gone")),
                List.of(),
                null,
                null,
                null);

        assertThat(ParticipantBacklog.of(List.of(younger, older)))
                .containsExactly(
                        new ParticipantBacklog("bank-b", 1, 1, 0, CREATED.plusSeconds(1), ID, "x"),
                        new ParticipantBacklog("bank-a", 2, 0, 0, CREATED.plusSeconds(1), ID, "gone"));
    }

    @Test
    void formatsAgesWithOneUnit() {
        assertThat(List.of(81L, 119L, 120L, 7_199L, 7_200L, 172_800L))
                .extracting(seconds -> Ages.format(Duration.ofSeconds(seconds)))
                .containsExactly("81 s", "119 s", "2 min", "119 min", "2 h", "2 d");
        assertThat(Ages.format(Duration.ofSeconds(-5))).isEqualTo("0 s");
    }
}
