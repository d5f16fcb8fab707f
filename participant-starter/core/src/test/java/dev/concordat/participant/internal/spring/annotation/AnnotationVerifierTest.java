package dev.concordat.participant.internal.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Propagation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;

/** Tests the beans whose definition hides their class, and the methods that only a definition makes a callback. */
class AnnotationVerifierTest {

    static class PrivateMethod implements Runnable {
        @Override
        public void run() {
            work();
        }

        @GlobalTransactional
        private void work() {}
    }

    static class OptionalSaga implements Runnable {
        @Override
        @GlobalTransactional(saga = true, propagation = Propagation.SUPPORTS)
        public void run() {}
    }

    static class Parent {
        @GlobalTransactional(locks = "channel")
        public void run() {}
    }

    public static class Child extends Parent {
        public String getChannel() {
            return "web";
        }
    }

    static class HiddenClasses {
        @Bean
        @Lazy
        Runnable lazy() {
            return new PrivateMethod();
        }

        @Bean
        @Scope("prototype")
        Runnable prototype() {
            return new OptionalSaga();
        }

        @Bean
        FactoryBean<Runnable> product() {
            return new FactoryBean<>() {
                @Override
                public Runnable getObject() {
                    return new PrivateMethod();
                }

                @Override
                public Class<Runnable> getObjectType() {
                    return Runnable.class;
                }
            };
        }

        @Bean(initMethod = "run")
        @Lazy
        Object initialized() {
            return new Parent() {};
        }

        @Bean
        @Lazy
        Parent child() {
            return new Child();
        }
    }

    static class InjectedProduct extends HiddenClasses {
        @Bean
        String user(Runnable product) {
            return product.toString();
        }
    }

    static class InitMethod {
        @Bean(initMethod = "run")
        Child bean() {
            return new Child();
        }
    }

    static class Disposable implements DisposableBean {
        @Override
        @GlobalTransactional
        public void destroy() {}
    }

    static class AnnotatedFactoryMethod {
        @Bean
        @GlobalTransactional
        Runnable bean() {
            return () -> {};
        }
    }

    @ParameterizedTest
    @CsvSource({
        "lazy, has no effect",
        "product, has no effect",
        "initialized, without the proxy",
        "prototype, saga = true is ignored"
    })
    void rejectsABeanWhenItIsCreated(String name, String problem) {
        try (var context = start(HiddenClasses.class)) {

            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> context.getBean(name)).rootCause().hasMessageContaining(problem);
            }
        }
    }

    @Test
    void acceptsAPropertyThatOnlyTheBeansSubclassHas() {
        try (var context = start(HiddenClasses.class)) {
            assertThat(context.getBean("child")).isInstanceOf(Child.class);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {InjectedProduct.class, InitMethod.class, Disposable.class, AnnotatedFactoryMethod.class})
    void stopsTheStartForAnAnnotationWithoutEffect(Class<?> bean) {
        assertThatThrownBy(() -> start(bean)).hasMessageContaining("has no effect on");
    }

    private static AnnotationConfigApplicationContext start(Class<?> bean) {
        var context = new AnnotationConfigApplicationContext();
        context.registerBean(AnnotationVerifier.class, () -> new AnnotationVerifier(context.getBeanFactory(), true));
        context.register(bean);
        context.refresh();
        return context;
    }
}
