package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.transaction.branch.LocalWork;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import dev.concordat.participant.internal.transaction.context.Overloads;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.DefaultPointcutAdvisor;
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

    static class Accounts implements Function<String, LocalWork> {
        @Override
        public LocalWork apply(String name) {
            return LocalWorkResolver.current();
        }

        public LocalWork apply(int id) {
            return LocalWorkResolver.current();
        }
    }

    @Test
    void overloadIsNotARetryButTheSameMethodThroughItsInterfaceIs() {
        begin("com.example.Accounts.apply");
        ProxyFactory proxy = new ProxyFactory(new Accounts());
        proxy.setProxyTargetClass(true);
        proxy.addAdvisor(new DefaultPointcutAdvisor(new Overloads(), new Overloads()));
        Accounts accounts = (Accounts) proxy.getProxy();
        Function<String, LocalWork> generic = accounts;

        assertThat(accounts.apply("a")).isEqualTo(generic.apply("b")).isNotEqualTo(accounts.apply(1));
    }

    /** A connection wrapper of an unknown library. */
    private static final class Spy implements InvocationHandler {
        private final IndependentPackages library = new IndependentPackages(List.of(Library.class.getName()));

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws SQLException {
            if (method.getName().equals("isClosed")) {
                return new Library((Connection) proxy).isRecognized();
            }
            return method.getName().equals("isReadOnly")
                    ? library.isCaller()
                    : LocalWorkResolver.current().definition();
        }
    }

    private record Library(Connection connection) {
        boolean isRecognized() throws SQLException {
            return connection.isReadOnly();
        }
    }

    @Test
    void connectionWrapperHidesNeitherTheCallSiteNorAnIndependentLibrary() throws SQLException {
        Connection connection = (Connection)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Connection.class}, new Spy());

        assertThat(connection.getSchema()).contains("connectionWrapperHides");
        assertThat(connection.isReadOnly()).isFalse();
        assertThat(new Library(connection).isRecognized()).isTrue();
        assertThat(connection.isClosed()).as("a library that the wrapper calls").isTrue();
    }

    private static void begin(String name) {
        TransactionSynchronizationManager.setActualTransactionActive(true);
        TransactionSynchronizationManager.setCurrentTransactionName(name);
    }
}
