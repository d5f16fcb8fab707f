package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.spring.startup.AotSwitches;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.MethodMetadata;

/** Records the switches of a build with Spring AOT. It applies with the starter switched off too. */
@AutoConfiguration
@Conditional(AotAutoConfiguration.IsProcessing.class)
class AotAutoConfiguration {

    /** The generated code contains this bean as well, so it must do nothing at run time. */
    @Bean
    @ConditionalOnMissingBean(name = "concordatAotRecorder")
    static BeanFactoryPostProcessor concordatAotRecorder(Environment environment) {
        return beans -> {
            if (AotSwitches.isProcessing()) {
                ((BeanDefinitionRegistry) beans)
                        .registerBeanDefinition(
                                "concordatAotSwitches", AotSwitches.definition(environment, flagsByBean(beans)));
            }
        };
    }

    private static Map<String, String> flagsByBean(ConfigurableListableBeanFactory beans) {
        Map<String, String> flags = new TreeMap<>();
        for (String name : beans.getBeanDefinitionNames()) {
            MethodMetadata method = beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition annotated
                    ? annotated.getFactoryMethodMetadata()
                    : null;
            if (method != null && method.isAnnotated(ConditionalOnFlag.class.getName())) {
                flags.put(name, ConditionalOnFlag.IsSet.flagOf(method));
            }
        }
        return flags;
    }

    static final class IsProcessing implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return AotSwitches.isProcessing();
        }
    }
}
