package dev.concordat.coordinator.config;

import dev.concordat.coordinator.openapi.ClientDescription;
import java.util.List;
import java.util.function.Supplier;
import org.springdoc.core.customizers.OpenApiCustomizer;
import org.springdoc.core.properties.SwaggerUiConfigProperties;
import org.springdoc.core.properties.SwaggerUiOAuthProperties;
import org.springdoc.core.providers.ObjectMapperProvider;
import org.springdoc.webmvc.ui.SwaggerIndexPageTransformer;
import org.springdoc.webmvc.ui.SwaggerIndexTransformer;
import org.springdoc.webmvc.ui.SwaggerWelcomeCommon;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** Creates springdoc's beans on the first request for the API description, because they load Swagger and Jackson 2. */
@Configuration(proxyBeanMethods = false)
class LazySpringdocConfiguration {

    /** The bean that every API description is built with. */
    private static final String BUILDER = "openAPIBuilder";

    /** Beans that nothing injects, but that configure Swagger when they are created. */
    private static final List<String> INITIALIZERS = List.of("initExtraSchemas", "modelConverterRegistrar");

    @Bean
    static BeanFactoryPostProcessor lazySpringdoc() {
        return beans -> {
            for (String name : beans.getBeanDefinitionNames()) {
                BeanDefinition definition = beans.getBeanDefinition(name);
                if (String.valueOf(definition.getFactoryBeanName()).startsWith("org.springdoc.")) {
                    definition.setLazyInit(true);
                }
                if (name.equals(BUILDER)) {
                    definition.setDependsOn(
                            INITIALIZERS.stream().filter(beans::containsBean).toArray(String[]::new));
                }
            }
        };
    }

    @Bean
    @Lazy
    OpenApiCustomizer clientDescription(
            @Qualifier("requestMappingHandlerMapping") RequestMappingHandlerMapping mapping) {
        return new ClientDescription(mapping.getHandlerMethods().values().stream()
                .map(HandlerMethod::getMethod)
                .toList());
    }

    /** Wraps springdoc's transformer, which Spring MVC would otherwise create at startup. */
    @Bean
    SwaggerIndexTransformer lazyIndexTransformer(BeanFactory beans) {
        Supplier<SwaggerIndexTransformer> transformer = SingletonSupplier.of(() -> new SwaggerIndexPageTransformer(
                beans.getBean(SwaggerUiConfigProperties.class),
                beans.getBean(SwaggerUiOAuthProperties.class),
                beans.getBean(SwaggerWelcomeCommon.class),
                beans.getBean(ObjectMapperProvider.class)));
        return (request, resource, chain) -> transformer.get().transform(request, resource, chain);
    }
}
