package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.probe.UnseenClient;
import dev.concordat.verification.site.SharedServers;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.HttpClientErrorException;

/** Tests that the next holder of a lock never sees a TCC try that is still to be cancelled. */
@ExtendWith(Ledgers.Shared.class)
class LockedTccIT {

    private final Ledgers ledgers;
    private final int account;
    private final String lock;

    LockedTccIT(Ledgers ledgers) {
        this.ledgers = ledgers;
        this.account = ledgers.newAccount();
        this.lock = "customer:" + account;
    }

    @ParameterizedTest
    @ValueSource(strings = {"initiator", "earlier callee", "try"})
    void abortThatListsNoBranchReleasesTheLockAfterTheCancel(String acquirer) {
        assertThatThrownBy(() -> ledgers.inTransaction(GlobalTransactionOptions.DEFAULTS, () -> {
                    if (acquirer.equals("initiator")) {
                        GlobalTransactionContext.lock(lock);
                    } else if (acquirer.equals("earlier callee")) {
                        ledgers.post(2, "/lock/" + lock);
                    }
                    ledgers.post(1, (acquirer.equals("try") ? "/lock-in-try/" : "/try/") + account);
                    assertThat(ledgers.balance(1, account)).isOne();
                    abortAtTheCoordinator();
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertNextHolderSees(1, 0);
    }

    @Test
    void commitThatLeavesOutATryReleasesTheLockAfterItsCancel() {
        ledgers.initiator().forCustomer(account, () -> {
            ledgers.post(1, "/try/" + account);
            assertThatThrownBy(() -> ledgers.post(2, "/fail-after?url=" + ledgers.url(1) + "/try/" + account))
                    .isInstanceOf(HttpClientErrorException.Conflict.class);
            assertThat(ledgers.balance(1, account)).isEqualTo(2);
        });

        assertNextHolderSees(1, 1);
    }

    /** A service that dies between the enlistment and the try leaves a guard for which it has stored nothing. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void guardWithoutATryReleasesTheLockAndFencesTheTry(boolean commits) {
        AtomicReference<TransactionId> id = new AtomicReference<>();
        Throwable failure = catchThrowable(() -> ledgers.initiator().forCustomer(account, () -> {
            id.set(GlobalTransactionContext.current().orElseThrow().id());
            postToTransaction(
                    "branches", "{\"branch\":\"9.0tcc.0guard\",\"participant\":\"ledger-1\",\"vote\":\"prepared\"}");
            if (!commits) {
                abortAtTheCoordinator();
            }
        }));

        assertThat(failure == null).as("committed").isEqualTo(commits);
        assertNextHolderSees(1, 0);
        assertThat(ledgers.bean(1, JdbcTemplate.class)
                        .queryForList(
                                "select state from concordat_tcc where transaction_id = ?",
                                String.class,
                                String.valueOf(id.get())))
                .containsExactly("cancelled");
    }

    @Test
    void holderThatWasAbortedCannotTry() {
        assertThatThrownBy(() -> ledgers.initiator().forCustomer(account, () -> {
                    abortAtTheCoordinator();
                    ledgers.initiator().tryAdd(account);
                }))
                .isInstanceOf(BranchRefusedException.class)
                .hasMessageContaining("The decision is to abort");

        assertNextHolderSees(0, 0);
    }

    @Test
    @Tag("slow")
    void holderWhoseBranchesAndGuardsExceedTheLimitIsAborted() {
        assertThatThrownBy(() -> ledgers.initiator().forCustomer(account, () -> {
                    for (int tries = 0; tries < 33; tries++) {
                        ledgers.initiator().tryNothing();
                    }
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("aborted (too-large)");

        assertNextHolderSees(0, 0);
    }

    /** Aborts without a branch list, as a deadline or an operator does. */
    private static void abortAtTheCoordinator() {
        postToTransaction("abort", "{}");
    }

    private static void postToTransaction(String operation, String body) {
        UnseenClient.builder()
                .baseUrl(SharedServers.shared().coordinator())
                .build()
                .post()
                .uri(
                        "/v1/transactions/{id}/" + operation,
                        GlobalTransactionContext.current().orElseThrow().id())
                .contentType(MediaType.APPLICATION_JSON)
                .body(body)
                .retrieve()
                .toBodilessEntity();
    }

    private void assertNextHolderSees(int service, int balance) {
        ledgers.initiator()
                .forCustomer(
                        account,
                        () -> assertThat(ledgers.balance(service, account)).isEqualTo(balance));
    }
}
