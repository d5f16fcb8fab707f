package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.branch.LocalWork;
import dev.concordat.participant.internal.context.LocalWorkResolver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class LocalWorksTest {

    @AfterEach
    void end() {
        TransactionSynchronizationManager.clear();
    }

    @Test
    void libraryMethodAtAnotherCallSiteIsNotARetry() {
        begin("org.springframework.data.jpa.repository.support.SimpleJpaRepository.save");

        LocalWork debit = LocalWorkResolver.current();
        LocalWork audit = LocalWorkResolver.current();

        assertThat(debit.definition()).isNotEqualTo(audit.definition()).contains("LocalWorksTest");
    }

    @Test
    void libraryMethodAtTheSameCallSiteIsARetry() {
        begin("org.springframework.data.jpa.repository.support.SimpleJpaRepository.save");
        LocalWork[] attempts = new LocalWork[2];

        for (int i = 0; i < attempts.length; i++) {
            attempts[i] = LocalWorkResolver.current();
        }

        assertThat(attempts[0].definition()).isEqualTo(attempts[1].definition());
    }

    @Test
    void applicationMethodIsIdentifiedByItsName() {
        begin("com.example.Accounts.debit");

        assertThat(LocalWorkResolver.current().definition()).isEqualTo("com.example.Accounts.debit");
    }

    private static void begin(String name) {
        TransactionSynchronizationManager.setActualTransactionActive(true);
        TransactionSynchronizationManager.setCurrentTransactionName(name);
    }
}
