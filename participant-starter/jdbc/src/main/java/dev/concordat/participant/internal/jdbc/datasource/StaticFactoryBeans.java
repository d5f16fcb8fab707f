package dev.concordat.participant.internal.jdbc.datasource;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.core.ResolvableType;
import org.springframework.core.type.MethodMetadata;

/**
 * Declares the product's type of each {@code FactoryBean} from a static {@code @Bean} method, until the post-processors are registered.
 * Otherwise Spring calls the method at the first injection by type, and creates its DataSource before the starter can wrap it.
 * Thread-safe.
 */
public final class StaticFactoryBeans
        implements BeanDefinitionRegistryPostProcessor, InstantiationAwareBeanPostProcessor {

    private final Queue<Runnable> removals = new ConcurrentLinkedQueue<>();

    /** Being a registry's post-processor only makes this one run before the others are created. */
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {}

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanDefinitionNames()) {
            if (isStaticWithoutType(beans.getBeanDefinition(name)) && beans.isFactoryBean(name)) {
                declareType(beans, name);
            }
        }
    }

    private static boolean isStaticWithoutType(BeanDefinition definition) {
        MethodMetadata method =
                definition instanceof AnnotatedBeanDefinition annotated ? annotated.getFactoryMethodMetadata() : null;
        return method != null && method.isStatic() && !definition.hasAttribute(FactoryBean.OBJECT_TYPE_ATTRIBUTE);
    }

    private void declareType(ConfigurableListableBeanFactory beans, String name) {
        ResolvableType product = beans.getMergedBeanDefinition(name)
                .getResolvableType()
                .as(FactoryBean.class)
                .getGeneric();
        if (product.toClass() != Object.class) {
            definitions(beans, name).forEach(each -> each.setAttribute(FactoryBean.OBJECT_TYPE_ATTRIBUTE, product));
            removals.add(() -> {
                if (beans.containsBeanDefinition(name)) {
                    definitions(beans, name).forEach(each -> each.removeAttribute(FactoryBean.OBJECT_TYPE_ATTRIBUTE));
                }
            });
        }
    }

    private static List<BeanDefinition> definitions(ConfigurableListableBeanFactory beans, String name) {
        return List.of(beans.getBeanDefinition(name), beans.getMergedBeanDefinition(name));
    }

    /**
     * Removes the types again, because a product may be injected by a narrower one that only its factory knows. This
     * post-processor has no order, so Spring registers it last.
     */
    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
        for (Runnable removal = removals.poll(); removal != null; removal = removals.poll()) {
            removal.run();
        }
        return null;
    }
}
