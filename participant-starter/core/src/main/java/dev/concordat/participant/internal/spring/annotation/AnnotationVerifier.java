package dev.concordat.participant.internal.spring.annotation;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks the annotations of all beans at startup. A definition may name only a supertype, so a bean that is no eager
 * singleton is checked again when it is created. Thread-safe.
 */
public final class AnnotationVerifier implements BeanPostProcessor, SmartInitializingSingleton {

    private static final Logger LOG = LoggerFactory.getLogger(AnnotationVerifier.class);

    private final ConfigurableListableBeanFactory beans;

    private final LocalTransactionCheck localTransactions;
    private final Map<String, Object> createdDuringStartup = new ConcurrentHashMap<>();
    private final Set<Class<?>> verified = ConcurrentHashMap.newKeySet();
    private volatile boolean started;

    public AnnotationVerifier(ConfigurableListableBeanFactory beans, boolean rejectsMissingTransactional) {
        this.localTransactions = new LocalTransactionCheck(beans, rejectsMissingTransactional);
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (started) {
            verifyInstance(name, bean);
        } else {
            createdDuringStartup.put(name, bean);
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        AnnotationConflicts conflicts =
                new AnnotationConflicts(localTransactions, new DurationAttributes(beans::resolveEmbeddedValue));
        for (String name : beans.getBeanDefinitionNames()) {
            if (!beans.getBeanDefinition(name).isAbstract()) {
                verifyDefinition(name, conflicts);
            }
        }
        conflicts.report();
        started = true;
        createdDuringStartup.forEach(this::verifyInstance);
        createdDuringStartup.clear();
    }

    private void verifyDefinition(String name, AnnotationConflicts conflicts) {
        BeanDefinition definition = beans.getBeanDefinition(name);
        Object singleton = beans.getSingleton(name);
        Object bean = singleton instanceof FactoryBean ? null : singleton;
        Class<?> type = bean == null ? beans.getType(name, false) : AopProxyUtils.ultimateTargetClass(bean);
        if (type == null || !isCandidate(type)) {
            return;
        }
        Class<?> userClass = ClassUtils.getUserClass(type);
        boolean exact = bean != null || userClass.getName().equals(definition.getBeanClassName());
        for (Method method : methodsOf(userClass)) {
            AnnotationPlacement.check(method, bean, singleton != null && type.isInterface());
            AnnotationPlacement.checkCallbacks(method, definition);
            conflicts.check(method, userClass, exact);
        }
        conflicts.check(userClass);
        if (bean != null) {
            verified.add(type);
        }
    }

    private void verifyInstance(String name, Object bean) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        // The interface of a generated bean is in its definition.
        if (verified.contains(type) || Proxy.isProxyClass(type) || !isCandidate(type)) {
            return;
        }
        Class<?> userClass = ClassUtils.getUserClass(type);
        AnnotationConflicts conflicts =
                new AnnotationConflicts(localTransactions, new DurationAttributes(beans::resolveEmbeddedValue));
        for (Method method : methodsOf(userClass)) {
            AnnotationPlacement.check(method, bean, false);
            if (beans.containsBeanDefinition(name)) {
                AnnotationPlacement.checkCallbacks(method, beans.getBeanDefinition(name));
            }
            conflicts.check(method, userClass, true);
        }
        conflicts.check(userClass);
        conflicts.report();
        verified.add(type);
    }

    private static boolean isCandidate(Class<?> type) {
        return !type.getName().startsWith("org.springframework.")
                && AnnotationUtils.isCandidateClass(type, AnnotationPlacement.ANNOTATIONS);
    }

    private static List<Method> methodsOf(Class<?> type) {
        try {
            return List.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS));
        } catch (IllegalStateException e) {
            LOG.debug("Could not inspect a class that refers to absent ones, type={}", type, e);
            return List.of();
        }
    }
}
