package dev.concordat.participant.internal.adapter.springweb;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.web.client.RestClient;

/**
 * Creates Boot's {@code RestClient.Builder} bean as Boot does, but decorates it before it is configured, so that its {@link
 * InterceptorPlacement} sees every setting.
 *
 * @param autoConfiguration the class that declares the bean
 * @param configurer applies Boot's settings and the customizers
 */
public record BootRestClientBuilders(
        ConfigurableListableBeanFactory beans, Class<?> autoConfiguration, UnaryOperator<RestClient.Builder> configurer)
        implements InstantiationAwareBeanPostProcessor {

    @Override
    @SuppressWarnings("deprecation") // Its replacement would apply the second half twice.
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
        return type == RestClient.Builder.class
                        && beans.containsBeanDefinition(name)
                        && autoConfiguration
                                .getName()
                                .equals(beans.getBeanDefinition(name).getFactoryBeanName())
                // Spring applies only the second half of the post-processors to the result.
                ? beans.applyBeanPostProcessorsBeforeInitialization(
                        configurer.apply(WatchedRestClient.newBuilder()), name)
                : null;
    }
}
