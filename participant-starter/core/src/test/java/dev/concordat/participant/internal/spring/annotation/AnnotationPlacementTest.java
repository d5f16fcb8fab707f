package dev.concordat.participant.internal.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.ToleratesRollback;
import dev.concordat.participant.tcc.TccBranch;
import jakarta.annotation.PostConstruct;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;

/** Tests that an annotation either has an effect or stops the start. */
class AnnotationPlacementTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withInitializer(context -> ((GenericApplicationContext) context)
                    .registerBean(
                            AnnotationVerifier.class, () -> new AnnotationVerifier(context.getBeanFactory(), true)));

    static class FinalMethod {
        @GlobalTransactional
        public final void run() {}
    }

    @ToleratesRollback
    static class FinalMethodOfAnnotatedClass {
        public final void run() {}
    }

    static class StaticMethod {
        @ToleratesRollback
        static void run() {}
    }

    static class PrivateMethod {
        void call() {
            run();
        }

        @GlobalTransactional
        private void run() {}
    }

    static class Initializer {
        @PostConstruct
        @GlobalTransactional
        public void run() {}
    }

    interface Client {
        @TccBranch(name = "a", cancel = "undo")
        void run();
    }

    static class ClientFactory implements FactoryBean<Client> {
        @Override
        public Client getObject() {
            return ProxyFactory.getProxy(Client.class, (MethodInterceptor) call -> "ignored");
        }

        @Override
        public Class<Client> getObjectType() {
            return Client.class;
        }
    }

    interface Tolerant {
        @ToleratesRollback
        void run();
    }

    static class Asynchronous implements Tolerant {
        @Async
        @Override
        public void run() {}
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                FinalMethod.class,
                FinalMethodOfAnnotatedClass.class,
                StaticMethod.class,
                PrivateMethod.class,
                Initializer.class,
                ClientFactory.class
            })
    void annotationWithoutEffectStopsTheStart(Class<?> bean) {
        application
                .withBean(ToleratesRollbackPostProcessor.class)
                .withBean(bean)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll("has no effect on", ".run, because"));
    }

    @Test
    void toleratesRollbackOnAnInterfaceAppliesInsideAsync() {
        application
                .withBean(AsyncAnnotationBeanPostProcessor.class)
                .withBean(ToleratesRollbackPostProcessor.class)
                .withBean(Asynchronous.class)
                .run(context -> assertThat(((Advised) context.getBean(Tolerant.class)).getAdvisors())
                        .hasExactlyElementsOfTypes(AsyncAnnotationAdvisor.class, DefaultPointcutAdvisor.class));
    }
}
