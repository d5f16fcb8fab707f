package dev.concordat.participant.internal.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.ToleratesRollback;
import dev.concordat.participant.internal.transaction.context.LocalWorkResolver;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Tests where the annotations are looked up. */
class AnnotationLookupTest {

    @GlobalTransactional(name = "by class")
    static class Said {
        @GlobalTransactional(name = "by method")
        public void method() {}

        public void inherits() {}
    }

    interface Swimming {
        @GlobalTransactional(name = "by interface")
        void swim();

        void dive();
    }

    /** Has the interface's method without implementing the interface. */
    static class Bird {
        public void swim() {}

        public void dive() {}
    }

    static class Duck extends Bird implements Swimming {}

    @GlobalTransactional(name = "by class")
    static class SaidDuck extends Bird implements Swimming {}

    private static Optional<String> name(Class<?> declaring, String method, Class<?> type) throws Exception {
        return new GlobalTransactionalSource(text -> text)
                .attributes(declaring.getMethod(method), type)
                .map(attributes -> attributes.options().get())
                .map(GlobalTransactionOptions::name);
    }

    @Test
    void methodAnnotationOverridesTheClass() throws Exception {
        assertThat(name(Said.class, "method", Said.class)).contains("by method");
        assertThat(name(Said.class, "inherits", Said.class)).contains("by class");
    }

    @Test
    void interfaceComesLastEvenForAMethodOfAnUnrelatedSuperclass() throws Exception {
        assertThat(name(Swimming.class, "swim", Duck.class)).contains("by interface");
        assertThat(name(Swimming.class, "dive", Duck.class)).isEmpty();
        assertThat(name(Swimming.class, "swim", SaidDuck.class)).contains("by class");
    }

    @Test
    void methodsOfObjectAreNeverMatched() throws Exception {
        assertThat(new GlobalTransactionalSource(text -> text)
                        .attributes(Object.class.getMethod("toString"), Said.class))
                .isEmpty();
    }

    @Test
    void classWithoutTheAnnotationIsRuledOutEarly() {
        assertThat(GlobalTransactionalPostProcessor.isCandidate(Said.class)).isTrue();
        assertThat(GlobalTransactionalPostProcessor.isCandidate(String.class)).isFalse();
    }

    /** A bean whose rollback does not abort the global transaction. */
    static class Spare {
        final AtomicReference<Boolean> mayBeMissed = new AtomicReference<>();

        @ToleratesRollback
        public void work() {
            mayBeMissed.set(LocalWorkResolver.current().rollbackTolerated());
        }
    }

    @Test
    void rollbackToleranceWrapsTheMethodAndEndsWithIt() {
        ToleratesRollbackPostProcessor processor = new ToleratesRollbackPostProcessor();
        processor.setBeanFactory(new DefaultListableBeanFactory());
        Spare target = new Spare();

        Object bean = processor.postProcessAfterInitialization(target, "bean");

        assertThat(bean).isInstanceOf(Spare.class);
        ((Spare) bean).work();
        assertThat(target.mayBeMissed).hasValue(true);
        assertThat(LocalWorkResolver.current().rollbackTolerated()).isFalse();
        assertThat(GlobalTransactionContext.toleratingRollback(
                        () -> LocalWorkResolver.current().rollbackTolerated()))
                .isTrue();
    }

    @Test
    void rollbackTolerancePrecedesExistingAdvice() {
        ToleratesRollbackPostProcessor processor = new ToleratesRollbackPostProcessor();
        processor.setBeanFactory(new DefaultListableBeanFactory());
        ProxyFactory factory = new ProxyFactory(new Spare());
        factory.setProxyTargetClass(true);
        MethodInterceptor former = call -> call.proceed();
        factory.addAdvice(former);

        Advised proxy = (Advised) processor.postProcessAfterInitialization(factory.getProxy(), "bean");

        assertThat(proxy).isNotNull();
        assertThat(proxy.getAdvisors()).hasSize(2);
        assertThat(proxy.getAdvisors()[1].getAdvice()).isSameAs(former);
    }
}
