package dev.concordat.participant.internal.jdbc.watch;

import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.ServerSessions.Activity;
import dev.concordat.participant.internal.jdbc.dialect.Wait;
import java.time.Duration;

/** Decides whether the starter goes on waiting for a database session. It has no clock and no I/O. */
final class SessionRule {

    /**
     * A wait, as it was before the evidence was collected.
     *
     * @param id the server's id of the session
     * @param deadline the age at which the transaction times out, if the purpose has a deadline
     */
    record Waiting(Wait purpose, ConnectionMetadata session, long id, Duration age, Duration deadline) {}

    enum Verdict {
        WAIT,
        /** Like {@link #WAIT}, for a session whose commit does not complete. */
        STALLED,
        SERVER_REPLACED,
        HOST_LOST,
        SESSION_LOST,
        /** The wait has reached its limit, and the server does not show its session. */
        EXPIRED,
        /** The wait has reached its limit, and its session must be ended in the server. */
        EXPIRED_IN_SERVER
    }

    private SessionRule() {}

    static Verdict decide(Waiting wait, Evidence evidence) {
        if (evidence instanceof Evidence.Listed listed
                && !listed.probe().standby()
                && wait.session().database().isReplacedBy(listed.probe().database())) {
            return Verdict.SERVER_REPLACED;
        }
        if (wait.purpose().cut() == Wait.Cut.SERVER_REPLACED) {
            return Verdict.WAIT;
        }
        if (evidence instanceof Evidence.Refused) {
            return withoutEvidence(wait);
        }
        // A URL with several hosts leads to another one if the session's does not respond.
        return evidence instanceof Evidence.Listed listed
                        && listed.probe().database().started()
                                == wait.session().database().started()
                ? onOwnServer(wait, listed)
                : onSilence(wait, evidence instanceof Evidence.Silent silent ? silent.length() : Duration.ZERO);
    }

    /** Behind a pooler or in a list of hosts, a server without a free connection looks the same. It gets time to end the wait. */
    private static Verdict onSilence(Waiting wait, Duration length) {
        return wait.purpose().cut() == Wait.Cut.SESSION_OR_HOST_LOST
                        && wait.age().plus(length).compareTo(Wait.SILENCE) >= 0
                ? Verdict.HOST_LOST
                : withoutEvidence(wait);
    }

    private static Verdict withoutEvidence(Waiting wait) {
        return isPastDeadline(wait) ? Verdict.EXPIRED : Verdict.WAIT;
    }

    private static Verdict onOwnServer(Waiting wait, Evidence.Listed listed) {
        return switch (activity(wait, listed)) {
            // A younger wait may not have reached the server yet.
            case GONE -> wait.age().compareTo(Wait.SILENCE) >= 0 ? Verdict.SESSION_LOST : Verdict.WAIT;
            case HIDDEN -> withoutEvidence(wait);
            case EXECUTING -> isPastDeadline(wait) ? Verdict.EXPIRED_IN_SERVER : Verdict.WAIT;
            case AWAITING_STANDBY -> isPastDeadline(wait) ? Verdict.EXPIRED_IN_SERVER : Verdict.STALLED;
            // The session would go on without its client, so closing the connection would only add another one.
            case COMMITTING -> Verdict.STALLED;
            case ROLLING_BACK -> Verdict.WAIT;
        };
    }

    private static Activity activity(Waiting wait, Evidence.Listed listed) {
        // MariaDB keeps its identity across a restart, and gives the ids to new sessions.
        if (listed.listing().uptime().plusSeconds(1).compareTo(wait.age()) < 0) {
            return Activity.GONE;
        }
        if (listed.listing().renumbered()) {
            return Activity.HIDDEN;
        }
        boolean wouldBeListed = listed.listing().showsAllUsers()
                || listed.probe().sessionUser().equals(wait.session().sessionUser());
        return listed.listing().sessions().getOrDefault(wait.id(), wouldBeListed ? Activity.GONE : Activity.HIDDEN);
    }

    /** A statement gets some time even after its transaction's deadline, because it may be the rollback. */
    private static boolean isPastDeadline(Waiting wait) {
        Duration deadline = wait.purpose().cut() == Wait.Cut.SESSION_LOST_OR_DEADLINE ? wait.deadline() : Wait.LONGEST;
        return wait.age().compareTo(deadline) >= 0 && wait.age().compareTo(Wait.SILENCE) >= 0;
    }
}
