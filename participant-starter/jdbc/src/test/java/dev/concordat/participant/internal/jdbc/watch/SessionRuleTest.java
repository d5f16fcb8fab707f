package dev.concordat.participant.internal.jdbc.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.DatabaseIdentity;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions.Activity;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions.Listing;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import dev.concordat.participant.internal.jdbc.watch.SessionRule.Verdict;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The transaction of each vote times out when the wait is 30 s old. */
class SessionRuleTest {

    private static final long ID = 7;
    private static final Duration UPTIME = Duration.ofDays(1);
    private static final ConnectionMetadata SESSION = login(1, "app", false);

    private static ConnectionMetadata login(long server, String user, boolean standby) {
        return new ConnectionMetadata(
                new DatabaseIdentity("origin", 1, server), "bank", user, user, false, "0", standby, 0, false);
    }

    private static Verdict decide(Wait purpose, int ageSeconds, Evidence evidence) {
        return SessionRule.decide(
                new SessionRule.Waiting(purpose, SESSION, ID, Duration.ofSeconds(ageSeconds), Duration.ofSeconds(30)),
                evidence);
    }

    private static Evidence listed(Activity activity, Duration uptime) {
        return new Evidence.Listed(SESSION, new Listing(Map.of(ID, activity), uptime, true, false));
    }

    private static Evidence unlisted(ConnectionMetadata probe, boolean showsAllUsers) {
        return new Evidence.Listed(probe, new Listing(Map.of(), UPTIME, showsAllUsers, false));
    }

    @ParameterizedTest
    @CsvSource({
        "VOTE, EXECUTING, 29, WAIT",
        "VOTE, EXECUTING, 30, EXPIRED_IN_SERVER",
        "VOTE, AWAITING_STANDBY, 29, STALLED",
        "VOTE, AWAITING_STANDBY, 30, EXPIRED_IN_SERVER",
        "VOTE, COMMITTING, 3600, STALLED",
        "VOTE, HIDDEN, 29, WAIT",
        "VOTE, HIDDEN, 30, EXPIRED",
        "VOTE, GONE, 4, WAIT",
        "VOTE, GONE, 5, SESSION_LOST",
        "PHASE_TWO, EXECUTING, 59, WAIT",
        "PHASE_TWO, EXECUTING, 60, EXPIRED_IN_SERVER",
        "PHASE_TWO, COMMITTING, 3600, STALLED",
        "PHASE_TWO, ROLLING_BACK, 3600, WAIT",
        "PHASE_TWO, HIDDEN, 60, EXPIRED",
        "PHASE_TWO, GONE, 5, SESSION_LOST",
        "ROLLBACK, ROLLING_BACK, 3600, WAIT",
        "HANDLER, GONE, 3600, WAIT"
    })
    void theActivityOfTheSessionDecides(Wait purpose, Activity activity, int age, Verdict verdict) {
        assertThat(decide(purpose, age, listed(activity, UPTIME))).isEqualTo(verdict);
    }

    @ParameterizedTest
    @EnumSource
    void anotherPrimaryEndsEveryWait(Wait purpose) {
        assertThat(decide(purpose, 2, unlisted(login(2, "app", false), true))).isEqualTo(Verdict.SERVER_REPLACED);
    }

    @Test
    void aSilentHostEndsOnlyTheWaitsThatCanBeRepeated() {
        assertThat(decide(Wait.PHASE_TWO, 2, new Evidence.Silent(Wait.SILENCE))).isEqualTo(Verdict.HOST_LOST);
        assertThat(decide(Wait.VOTE, 29, new Evidence.Silent(Wait.SILENCE))).isEqualTo(Verdict.WAIT);
        assertThat(decide(Wait.VOTE, 30, new Evidence.Silent(Wait.SILENCE))).isEqualTo(Verdict.EXPIRED);
    }

    @Test
    void theSessionsOfAStandbyProveOnlyThatThePrimaryWasNotReached() {
        Evidence standby = unlisted(login(2, "app", true), true);

        assertThat(decide(Wait.PHASE_TWO, 10, standby)).isEqualTo(Verdict.HOST_LOST);
        assertThat(decide(Wait.VOTE, 10, standby)).isEqualTo(Verdict.WAIT);
    }

    @Test
    void aLoginThatFailsOrIsDivertedAtOnceLeavesTheServerTimeToEndALockWait() {
        Evidence failed = new Evidence.Silent(Duration.ZERO);
        int lockTimeout = Wait.PHASE_TWO.serverSeconds();

        assertThat(decide(Wait.PHASE_TWO, lockTimeout, failed)).isEqualTo(Verdict.WAIT);
        assertThat(decide(Wait.PHASE_TWO, lockTimeout, unlisted(login(2, "app", true), true)))
                .isEqualTo(Verdict.WAIT);
        assertThat(decide(Wait.PHASE_TWO, 5, failed)).isEqualTo(Verdict.HOST_LOST);
    }

    @Test
    void aRefusedLoginProvesNoLoss() {
        assertThat(decide(Wait.PHASE_TWO, 59, new Evidence.Refused())).isEqualTo(Verdict.WAIT);
    }

    @Test
    void anUnlistedSessionIsLostOnlyIfTheProbeCouldSeeIt() {
        ConnectionMetadata rotated = login(1, "rotated", false);

        assertThat(decide(Wait.VOTE, 10, unlisted(rotated, false))).isEqualTo(Verdict.WAIT);
        assertThat(decide(Wait.VOTE, 10, unlisted(rotated, true))).isEqualTo(Verdict.SESSION_LOST);
        assertThat(decide(Wait.VOTE, 10, unlisted(SESSION, false))).isEqualTo(Verdict.SESSION_LOST);
    }

    @Test
    void aProxyWithItsOwnIdsHidesTheSession() {
        Evidence unlisted = new Evidence.Listed(SESSION, new Listing(Map.of(), UPTIME, true, true));
        Evidence another =
                new Evidence.Listed(SESSION, new Listing(Map.of(ID, Activity.EXECUTING), UPTIME, true, true));

        assertThat(decide(Wait.VOTE, 29, unlisted)).isEqualTo(Verdict.WAIT);
        assertThat(decide(Wait.VOTE, 30, another)).isEqualTo(Verdict.EXPIRED);
    }

    @Test
    void aSessionThatHasReusedTheIdAfterARestartIsNotEnded() {
        assertThat(decide(Wait.VOTE, 30, listed(Activity.EXECUTING, Duration.ofSeconds(20))))
                .isEqualTo(Verdict.SESSION_LOST);
    }

    @Test
    void aStatementAfterTheDeadlineStillGetsSomeTime() {
        SessionRule.Waiting late =
                new SessionRule.Waiting(Wait.VOTE, SESSION, ID, Duration.ofSeconds(4), Duration.ZERO);

        assertThat(SessionRule.decide(late, listed(Activity.EXECUTING, UPTIME))).isEqualTo(Verdict.WAIT);
    }
}
