package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.outbox.internal.Message;
import dev.concordat.outbox.internal.capture.Outbox;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.feature.onephase.OnePhaseCommits;
import dev.concordat.participant.internal.transaction.branch.OnePhaseOutcome;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests one-phase commit together with locks, TCC and the outbox. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OnePhaseFeaturesIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    @AutoClose
    private final Ledgers ledgers = new Ledgers(
            "onephase", 1, Map.of("concordat.one-phase-commit", "true", "concordat.outbox.enabled", "true"));

    private final Ledger ledger = ledgers.initiator();
    private final DistributedLocks locks = ledgers.bean(0, DistributedLocks.class);

    /** Adds 1 to the account, runs more work in the same local transaction, and returns the number of phases. */
    private long commit(Prepare prepare, int account, Runnable more) {
        OnePhaseCommits commits = ledgers.bean(0, OnePhaseCommits.class);
        long before = commits.count(OnePhaseOutcome.COMMITTED);
        Runnable work = () -> {
            ledger.add(account);
            more.run();
        };
        if (prepare == Prepare.ON_REQUEST) {
            ledger.inBoth(work);
        } else {
            ledger.inBothWithEarlyPrepare(work);
        }
        await().atMost(LIMIT).pollDelay(Duration.ZERO).until(() -> ledger.balance(account) == 1);
        return commits.count(OnePhaseOutcome.COMMITTED) > before ? 1 : 2;
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_RETURN", "ON_REQUEST"})
    void locksNeedTwoPhasesAndAreReleased(Prepare prepare) throws InterruptedException {
        String name = "one-phase:" + prepare;

        assertThat(commit(prepare, ledgers.newAccount(), () -> GlobalTransactionContext.lock(name)))
                .isEqualTo(2);
        TimedLock timed = locks.tryAcquire(name, LIMIT.multipliedBy(2), LIMIT).orElseThrow();
        assertThat(commit(prepare, ledgers.newAccount(), timed::close)).isEqualTo(2);

        assertThat(locks.tryAcquire(name, Duration.ofSeconds(1), LIMIT)).isPresent();
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_RETURN", "ON_REQUEST"})
    void tryNeedsTwoPhases(Prepare prepare) {
        assertThat(commit(prepare, ledgers.newAccount(), ledger::tryNothing)).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"ON_RETURN", "ON_REQUEST"})
    void messageIsStoredOnlyByACommit(Prepare prepare) {
        int account = ledgers.newAccount();
        String destination = prepare.name();
        Runnable send = () -> ledgers.bean(0, Outbox.class)
                .send((id, headers) -> new Message(id, "none", destination, null, 0, "{}", null));

        assertThatThrownBy(() -> commit(prepare, account, () -> {
                    send.run();
                    GlobalTransactionContext.current().orElseThrow().setRollbackOnly("planned");
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        assertThat(commit(prepare, account, send)).isOne();

        assertThat(ledgers.bean(0, JdbcTemplate.class)
                        .queryForList("select 1 from concordat_outbox where destination = ?", destination))
                .hasSize(1);
    }
}
