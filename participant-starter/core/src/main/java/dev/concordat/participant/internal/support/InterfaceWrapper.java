package dev.concordat.participant.internal.support;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Wraps the beans of an interface whose implementations are final, so that no proxy can have their class. A bean that is
 * declared by the interface is replaced. If it is the only one, the original can be injected by its class once it exists, as
 * in plain Spring. One that is declared by its class stays for injection by that class, and its
 * wrapper becomes a second bean, which takes precedence wherever the interface is injected.
 */
public final class InterfaceWrapper implements BeanFactoryPostProcessor, BeanPostProcessor {

    private static final String PREFIX = "concordatWrapped.";

    private final Class<?> type;
    private final Class<?> wrapper;
    private final Set<String> kept = new HashSet<>();
    private Consumer<Object> onReplaced = original -> {};

    /** The only constructor of {@code wrapper} takes the bean. */
    public <T> InterfaceWrapper(Class<T> type, Class<? extends T> wrapper) {
        this.type = type;
        this.wrapper = wrapper;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        String[] names = beans.getBeanNamesForType(type, true, false);
        if (names.length == 1 && beans.getBeanNamesForType(type, false, false).length == 1) {
            // Such a dependency has neither qualifiers nor a scope.
            onReplaced = original -> beans.registerResolvableDependency(original.getClass(), original);
        }
        for (String name : names) {
            Class<?> declared = beans.getType(name, false);
            if (declared != null && !declared.isAssignableFrom(wrapper) && beans.containsBeanDefinition(name)) {
                String exposed =
                        ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
                kept.add(name);
                kept.add(exposed);
                // After AOT processing, the wrapper is defined already.
                if (!beans.containsBeanDefinition(PREFIX + exposed)) {
                    addWrapper(beans, exposed);
                }
            }
        }
    }

    private void addWrapper(ConfigurableListableBeanFactory beans, String name) {
        RootBeanDefinition merged = (RootBeanDefinition) beans.getMergedBeanDefinition(name);
        RootBeanDefinition added = new RootBeanDefinition(wrapper);
        added.getConstructorArgumentValues().addIndexedArgumentValue(0, new RuntimeBeanReference(name));
        added.setScope(merged.getScope());
        added.setLazyInit(true);
        added.setPrimary(merged.isPrimary());
        added.setAutowireCandidate(merged.isAutowireCandidate());
        added.setDefaultCandidate(merged.isDefaultCandidate());
        Qualifier qualifier = beans.findAnnotationOnBean(name, Qualifier.class, false);
        added.addQualifier(
                new AutowireCandidateQualifier(Qualifier.class, qualifier == null ? name : qualifier.value()));
        added.setQualifiedElement(merged.getResolvedFactoryMethod());
        BeanDefinition original = beans.getBeanDefinition(name);
        original.setFallback(!original.isPrimary());
        original.setPrimary(false);
        ((BeanDefinitionRegistry) beans).registerBeanDefinition(PREFIX + name, added);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!type.isInstance(bean) || wrapper.isInstance(bean) || kept.contains(name)) {
            return bean;
        }
        onReplaced.accept(bean);
        return BeanUtils.instantiateClass(BeanUtils.getResolvableConstructor(wrapper), bean);
    }
}
