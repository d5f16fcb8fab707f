package dev.concordat.participant.internal.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.LocalTransactions;
import dev.concordat.participant.testapp.EmptyTransactionManager;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.NameMatchTransactionAttributeSource;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Tests that a transaction declared as REQUIRES_NEW, by any means, is recognized while it begins, and that no other
 * transaction is.
 */
class RequiresNewPostProcessorTest {

    private final RequiresNewPostProcessor processor = new RequiresNewPostProcessor();
    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
            BranchRegistry.ofInitiator(new ParticipantName("travel"), false),
            Duration.ofMinutes(1),
            System::nanoTime);

    /** A transaction manager that does nothing. */
    private static final class Manager extends EmptyTransactionManager {

        private static final long serialVersionUID = 1L;

        Manager() {
            addListener(new LocalTransactions(() -> true, true));
        }
    }

    /** Returns whether the local transaction that it runs in is independent. */
    interface Work {

        boolean annotated();

        boolean global();

        boolean joining();

        boolean around(Supplier<Boolean> inner);
    }

    static class Annotated implements Work {

        @Override
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public boolean annotated() {
            return isIndependent();
        }

        @Override
        @GlobalTransactional
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public boolean global() {
            return isIndependent();
        }

        @Override
        @Transactional
        public boolean joining() {
            return isIndependent();
        }

        @Override
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public boolean around(Supplier<Boolean> inner) {
            return inner.get();
        }

        private static boolean isIndependent() {
            return LocalTransactions.innermost().orElseThrow().isIndependent();
        }
    }

    private static ProxyFactory factory(Work target, TransactionAttributeSource declared) {
        ProxyFactory factory = new ProxyFactory(target);
        factory.addAdvice(new TransactionInterceptor((TransactionManager) new Manager(), declared));
        return factory;
    }

    private static Work annotated() {
        return (Work) factory(new Annotated(), new AnnotationTransactionAttributeSource())
                .getProxy();
    }

    private Work processed(Work bean) {
        return (Work) processor.postProcessAfterInitialization(bean, "work");
    }

    @Test
    void annotatedMethodIsIndependentOfTheEnclosingScope() {
        Work work = processed(annotated());

        try (BranchScope.Binding bound = scope.bind()) {
            assertThat(work.annotated()).isTrue();
            assertThat(work.annotated()).isTrue();
            assertThat(work.joining()).isFalse();
            assertThat(work.global()).as("it says itself what it belongs to").isFalse();
        }
        assertThat(work.annotated()).as("there is nothing to be independent of").isFalse();
    }

    @Test
    void requiresNewDeclaredByOtherMeansIsAlsoIndependent() {
        NameMatchTransactionAttributeSource declared = new NameMatchTransactionAttributeSource();
        declared.addTransactionalMethod(
                "join*", new RuleBasedTransactionAttribute(TransactionDefinition.PROPAGATION_REQUIRES_NEW, List.of()));
        Work work = processed((Work) factory(new Annotated(), declared).getProxy());

        try (BranchScope.Binding bound = scope.bind()) {
            assertThat(work.joining()).isTrue();
        }
    }

    @Test
    void innerTransactionOfAnotherManagerIsNotIndependent() {
        Work work = processed(annotated());
        Work other = processed(annotated());

        try (BranchScope.Binding bound = scope.bind()) {
            assertThat(work.around(other::joining)).isFalse();
            assertThat(work.around(other::annotated)).isTrue();
        }
    }

    @Test
    void nestedProxiesAreInspected() {
        Work work = processed((Work) new ProxyFactory(annotated()).getProxy());

        try (BranchScope.Binding bound = scope.bind()) {
            assertThat(work.annotated()).isTrue();
        }
    }

    @Test
    void beanProcessedTwiceIsAdvisedOnce() {
        Work early = (Work) processor.getEarlyBeanReference(annotated(), "work");
        int advisors = ((Advised) early).getAdvisors().length;

        processed(early);

        assertThat(((Advised) early).getAdvisors()).hasSize(advisors).hasSize(6);
    }

    @Test
    void frozenProxyIsRejected() {
        ProxyFactory factory = factory(new Annotated(), new AnnotationTransactionAttributeSource());
        factory.setFrozen(true);
        Work work = (Work) factory.getProxy();

        assertThatThrownBy(() -> processed(work)).hasMessageContainingAll("'work' has a frozen proxy", "REQUIRES_NEW");
    }

    @Test
    void frozenProxyWithoutARequiresNewMethodIsAccepted() {
        ProxyFactory factory = factory(new Annotated(), new MatchAlwaysTransactionAttributeSource());
        factory.setFrozen(true);
        Work work = (Work) factory.getProxy();

        assertThat(processed(work)).isSameAs(work);
    }
}
