package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.participant.testapp.TestRules;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Tests which methods are rejected for changing a cache before the decision. */
class EarlyCacheChangesTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CachingAutoConfiguration.class))
            .withBean(Accounts.class);

    /** A typical application bean. */
    static class Accounts {

        @Cacheable("accounts")
        public String get(String id) {
            return id;
        }

        @CacheEvict("accounts")
        public void debit(String id) {}

        @CachePut("accounts")
        public String rename(String id) {
            return id;
        }
    }

    @Configuration
    @EnableCaching
    static class Caches {
        @Bean
        CacheManager caches() {
            return new ConcurrentMapCacheManager();
        }
    }

    private static void inSaga(Runnable work) {
        BranchScope scope = TestDefaults.scope(
                TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
                BranchRegistry.ofInitiator(new ParticipantName("bank"), false),
                Duration.ofSeconds(20),
                System::nanoTime,
                TestRules.SAGA);
        try (BranchScope.Binding bound = scope.bind()) {
            assertThat(bound).isNotNull();
            work.run();
        }
    }

    @Test
    void cacheEvictOrPutInASagaIsRejected() {
        application.withUserConfiguration(Caches.class).run(context -> {
            Accounts accounts = context.getBean(Accounts.class);
            accounts.debit("outside");
            inSaga(() -> accounts.get("1"));

            assertThatThrownBy(() -> inSaga(() -> accounts.debit("1")))
                    .hasMessageContainingAll("Accounts.debit", "@TransactionalEventListener");
            assertThatThrownBy(() -> inSaga(() -> accounts.rename("1"))).hasMessageContaining("Accounts.rename");
        });
    }

    @Test
    void addsNothingWhenCachingIsDisabled() {
        application.run(context -> assertThat(context).doesNotHaveBean("concordatEarlyCacheChanges"));
    }
}
