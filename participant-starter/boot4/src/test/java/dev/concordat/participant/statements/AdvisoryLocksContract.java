package dev.concordat.participant.statements;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.database.Databases;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.PrepareMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests that a transaction-level advisory lock of PostgreSQL lasts until the decision, although its branch writes nothing. */
abstract class AdvisoryLocksContract {

    private static final String LOCK = "select pg_advisory_xact_lock(7)";

    private final StatementsService service;

    AdvisoryLocksContract(StatementsService service) {
        this.service = service;
    }

    @AfterEach
    void clear() {
        service.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {LOCK, "select pg_try_advisory_xact_lock_shared(7)", "select lock_item(7)"})
    void advisoryLockOfAStatementOutlastsTheVote(String sql) throws Exception {
        assertLockedUntilTheDecision(PrepareMode.ON_REQUEST, () -> service.jdbc.execute(sql));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void advisoryLockOfALocalTransactionOutlastsTheVote(boolean readOnly) throws Exception {
        TransactionTemplate local = service.local("main");
        local.setReadOnly(readOnly);

        assertLockedUntilTheDecision(
                PrepareMode.ON_REQUEST,
                () -> local.executeWithoutResult(status -> {
                    StatementsService.names(service.jdbc);
                    service.jdbc.execute(LOCK);
                }));
    }

    @Test
    void advisoryLockOfAnEarlyBranchLastsIfItGuardsOtherWork() throws Exception {
        assertLockedUntilTheDecision(
                PrepareMode.ON_RETURN,
                () -> service.local.executeWithoutResult(status -> {
                    service.jdbc.execute(LOCK);
                    service.local("manual")
                            .executeWithoutResult(inner -> StatementsService.add(service.jdbc("manual"), "a"));
                }));
    }

    @Test
    void advisoryLockOfAnEarlyBranchThatGuardsNothingIsFreeForTheNext() throws Exception {
        service.new Caller(TestRules.EARLY_PREPARE)
                .call(() -> service.local.executeWithoutResult(status -> service.jdbc.execute(LOCK)));

        assertThat(isFree()).isTrue();
    }

    private void assertLockedUntilTheDecision(PrepareMode mode, StatementsService.Work work) throws Exception {
        StatementsService.Caller caller = service.new Caller(TestRules.of(mode));
        caller.call(work);

        service.inDoubt().forEach(service.bean(Databases.class).resource()::vote);
        assertThat(isFree()).isFalse();

        caller.commit();
        assertThat(isFree()).isTrue();
    }

    private boolean isFree() {
        return Boolean.TRUE.equals(
                service.plain("main").queryForObject("select pg_try_advisory_xact_lock(7)", Boolean.class));
    }
}
