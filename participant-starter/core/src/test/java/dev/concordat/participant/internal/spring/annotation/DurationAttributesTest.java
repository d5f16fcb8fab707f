package dev.concordat.participant.internal.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.mock.env.MockEnvironment;

class DurationAttributesTest {

    private final MockEnvironment environment = new MockEnvironment();
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();

    interface Configured {
        @GlobalTransactional(
                timeout = "${approval}",
                locks = "'a'",
                lockWait = "${wait:2}s",
                awaitCompletion = "${await:}")
        void approve();
    }

    @Test
    void resolvesPropertiesAndDefaults() throws Exception {
        environment.setProperty("approval", "72h ");

        GlobalTransactionOptions options = new GlobalTransactionalSource(environment::resolveRequiredPlaceholders)
                .attributes(Configured.class.getMethod("approve"), Configured.class)
                .orElseThrow()
                .options()
                .get();

        assertThat(options.timeout()).hasHours(72);
        assertThat(options.lockWait()).hasSeconds(2);
        assertThat(options.awaitCompletion()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        ", true, Set the property",
        ", false, Set the property",
        "soon, true, is not a duration",
        "30, true, means 30 milliseconds",
        "-1s, true, timeout"
    })
    void stopsTheStartForAnUnusableValue(String value, boolean strict, String problem) {
        if (value != null) {
            environment.setProperty("approval", value);
        }
        beans.addEmbeddedValueResolver(
                strict ? environment::resolveRequiredPlaceholders : environment::resolvePlaceholders);
        beans.registerBeanDefinition("bean", new RootBeanDefinition(Configured.class));

        assertThatThrownBy(new AnnotationVerifier(beans, true)::afterSingletonsInstantiated)
                .hasMessageContainingAll("Configured.approve", problem);
    }

    /** Spring AOT matches pointcuts in the build. */
    @Test
    void pointcutMatchesWithoutTheProperty() {
        beans.addEmbeddedValueResolver(environment::resolveRequiredPlaceholders);
        GlobalTransactionalAdvisor advisor = new GlobalTransactionalAdvisor(() -> {
            throw new AssertionError();
        });
        advisor.setBeanFactory(beans);

        assertThat(AopUtils.canApply(advisor, Configured.class)).isTrue();
    }
}
