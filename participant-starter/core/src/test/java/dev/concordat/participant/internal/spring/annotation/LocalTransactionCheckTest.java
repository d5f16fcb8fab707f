package dev.concordat.participant.internal.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import jakarta.persistence.EntityManagerFactory;
import jakarta.transaction.Transactional.TxType;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

class LocalTransactionCheckTest {

    private static final String ALLOW = "allow";

    private final ApplicationContextRunner withoutJpa =
            new ApplicationContextRunner().withUserConfiguration(Wiring.class);
    private final ApplicationContextRunner withJpa =
            withoutJpa.withBean(EntityManagerFactory.class, () -> Mockito.mock(EntityManagerFactory.class));

    @EnableTransactionManagement(proxyTargetClass = true)
    static class Wiring {
        @Bean
        static AnnotationVerifier verifier(ConfigurableListableBeanFactory beans, Environment environment) {
            return new AnnotationVerifier(beans, !environment.containsProperty(ALLOW));
        }
    }

    static class OnlyGlobal {
        @GlobalTransactional
        public void pay() {}
    }

    @Transactional(readOnly = true)
    static class ReadOnlyClass {
        @GlobalTransactional
        public void pay() {}
    }

    @Transactional(propagation = Propagation.SUPPORTS)
    static class SupportsClass {
        @GlobalTransactional
        public void pay() {}
    }

    @GlobalTransactional
    static class GlobalClass {

        public void pay() {}
    }

    @Transactional
    static class WritableClass {
        @GlobalTransactional
        public void pay() {}
    }

    static class Conversation {
        @GlobalTransactional(prepare = Prepare.ON_REQUEST)
        public void pay() {}
    }

    static class Overriding extends OnlyGlobal {
        @Override
        @Transactional
        public void pay() {}
    }

    /** Spring does not apply the annotation of a class to the methods that it inherits. */
    @Transactional
    static class Inheriting extends OnlyGlobal {}

    @Transactional(readOnly = true)
    static class Deliberate {
        @GlobalTransactional
        @Transactional
        public void writable() {}

        @GlobalTransactional
        @Transactional(readOnly = true)
        public void readOnly() {}

        @GlobalTransactional
        @Transactional(propagation = Propagation.SUPPORTS)
        public void onlyCalls() {}

        @GlobalTransactional
        @jakarta.transaction.Transactional(TxType.NEVER)
        public void jakarta() {}
    }

    static class Exempt {
        @GlobalTransactional(saga = true)
        public void saga() {}

        @GlobalTransactional(resume = "#p0")
        public void resumed(String id) {}

        @GlobalTransactional(snapshot = "stock")
        public void read() {}

        @GlobalTransactional(prepare = Prepare.ON_RETURN)
        public void early() {}

        @GlobalTransactional(propagation = dev.concordat.participant.Propagation.NOT_SUPPORTED)
        public void outside() {}
    }

    @Transactional(noRollbackFor = IllegalStateException.class)
    static class Rules {
        @GlobalTransactional
        public void inherited() {}

        @GlobalTransactional
        @Transactional(noRollbackFor = IOException.class)
        public void checked() {}

        @GlobalTransactional
        @Transactional(noRollbackForClassName = "IllegalState")
        public void byName() {}

        @GlobalTransactional
        @jakarta.transaction.Transactional(dontRollbackOn = IllegalStateException.class)
        public void jakarta() {}

        @GlobalTransactional(noRollbackFor = IOException.class)
        public void other() {}
    }

    @Transactional(noRollbackFor = IllegalStateException.class)
    static class AgreeingRules {
        @GlobalTransactional(rollbackFor = IllegalStateException.class)
        @Transactional(noRollbackForClassName = "IllegalState")
        public void fineByChoiceOfName() {}

        @GlobalTransactional(noRollbackFor = RuntimeException.class)
        public void fineBySuperclass() {}

        @GlobalTransactional(rollbackFor = IllegalStateException.class)
        public void fineByChoice() {}

        @GlobalTransactional(noRollbackFor = IllegalStateException.class)
        @Transactional(noRollbackForClassName = "IllegalState")
        public void fineByName() {}
    }

    static class LazyBeans {
        @Bean
        @Lazy
        OnlyGlobal correct() {
            return new Overriding();
        }

        @Bean
        @Lazy
        Object wrong() {
            return new ReadOnlyClass();
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {OnlyGlobal.class, ReadOnlyClass.class, SupportsClass.class, GlobalClass.class, Inheriting.class})
    void rejectsByDefault(Class<?> bean) {
        withJpa.withBean(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining(bean.getName() + ".pay")
                        .isInstanceOfSatisfying(
                                InvalidSettingException.class,
                                failure -> assertThat(failure.remedy())
                                        .contains("Add @Transactional", "Propagation.SUPPORTS")));
    }

    @Test
    void rejectionListsEveryMethod() {
        withJpa.withBean(OnlyGlobal.class)
                .withBean(ReadOnlyClass.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "OnlyGlobal.pay has no @Transactional",
                                "ReadOnlyClass.pay inherits a @Transactional that is readOnly"));
    }

    @ParameterizedTest
    @ValueSource(classes = {WritableClass.class, Overriding.class, Deliberate.class, Exempt.class})
    void acceptsWritableDeliberateAndExemptMethods(Class<?> bean) {
        assertStarts(withJpa.withBean(bean));
    }

    @Test
    void reportsNothingIfAllowedOrWithoutJpa() {
        assertStarts(withJpa.withPropertyValues(ALLOW).withBean(OnlyGlobal.class));
        assertStarts(withoutJpa.withBean(OnlyGlobal.class));
    }

    @Test
    void checksAnExplicitConversation() {
        withJpa.withBean(Conversation.class)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("Conversation.pay"));
    }

    @Test
    void checksTheActualClassOfALazyBean() {
        withJpa.withUserConfiguration(LazyBeans.class).run(context -> {
            assertThat(context.getBean("correct")).isInstanceOf(Overriding.class);
            assertThatThrownBy(() -> context.getBean("wrong")).rootCause().hasMessageContaining("ReadOnlyClass.pay");
        });
    }

    @Test
    void rejectsAnExceptionThatOnlyTheLocalAnnotationTolerates() {
        withoutJpa
                .withBean(Rules.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                "Rules.inherited ",
                                "Rules.checked ",
                                "Rules.byName ",
                                "Rules.jakarta ",
                                "Rules.other ",
                                "lists java.io.IOException in noRollbackFor"));
    }

    @Test
    void acceptsAnExceptionThatBothAnnotationsList() {
        assertStarts(withoutJpa.withBean(AgreeingRules.class));
    }

    private static void assertStarts(ApplicationContextRunner runner) {
        runner.run(context -> assertThat(context).hasNotFailed());
    }
}
