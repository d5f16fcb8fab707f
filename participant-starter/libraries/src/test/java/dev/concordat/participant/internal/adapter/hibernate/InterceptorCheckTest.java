package dev.concordat.participant.internal.adapter.hibernate;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Set;
import org.hibernate.Interceptor;
import org.hibernate.SessionFactory;
import org.hibernate.Transaction;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InterceptorCheckTest {

    private static final String SHARED = "hibernate.session_factory.interceptor";
    private static final String PER_SESSION = "hibernate.session_factory.session_scoped_interceptor";

    public static class Notifier implements Interceptor {
        @Override
        public void afterTransactionCompletion(Transaction transaction) {}
    }

    public static class Auditor implements Interceptor {
        @Override
        public void beforeTransactionCompletion(Transaction transaction) {}
    }

    private static void start(String setting, Class<?> interceptor, Set<String> excluded) {
        try (SessionFactory factory = new Configuration()
                .setProperty("hibernate.connection.url", "jdbc:h2:mem:")
                .setProperty(setting, interceptor.getName())
                .buildSessionFactory()) {
            new SessionFactoryPostProcessor(excluded).postProcessAfterInitialization(factory, "sessionFactory");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {SHARED, PER_SESSION})
    void hookAfterTheLocalCommitStopsTheStart(String setting) {
        assertThatThrownBy(() -> start(setting, Notifier.class, Set.of()))
                .hasMessageContainingAll(Notifier.class.getName(), "afterTransactionCompletion");
    }

    @Test
    void excludedInterceptorStarts() {
        assertThatCode(() -> start(SHARED, Notifier.class, Set.of(Notifier.class.getName())))
                .doesNotThrowAnyException();
    }

    @Test
    void interceptorWithoutThatHookStarts() {
        assertThatCode(() -> start(SHARED, Auditor.class, Set.of())).doesNotThrowAnyException();
    }
}
