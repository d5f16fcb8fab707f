package dev.concordat.participant.internal.annotation;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.ToleratesRollback;
import dev.concordat.participant.internal.guard.StrictMode;
import dev.concordat.participant.internal.settings.InvalidSettingException;
import dev.concordat.participant.tcc.TccBranch;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Checks the annotations of all beans, lazy ones too. One on a method whose calls no proxy intercepts stops the start. */
public record AnnotationPlacement(ConfigurableListableBeanFactory beans, StrictMode mode)
        implements SmartInitializingSingleton {

    private static final List<Class<? extends Annotation>> ANNOTATIONS =
            List.of(GlobalTransactional.class, ToleratesRollback.class, TccBranch.class);
    private static final List<String> CALLBACKS =
            List.of("jakarta.annotation.PostConstruct", "jakarta.annotation.PreDestroy");
    private static final Logger LOG = LoggerFactory.getLogger(AnnotationPlacement.class);

    @Override
    public void afterSingletonsInstantiated() {
        AnnotationConflicts conflicts = new AnnotationConflicts();
        for (String name : beans.getBeanDefinitionNames()) {
            if (beans.getBeanDefinition(name).isAbstract()) {
                continue;
            }
            Object singleton = beans.getSingleton(name);
            Object bean = singleton instanceof FactoryBean ? null : singleton;
            Class<?> type = bean == null ? beans.getType(name, false) : AopProxyUtils.ultimateTargetClass(bean);
            if (type != null
                    && !type.getName().startsWith("org.springframework.")
                    && AnnotationUtils.isCandidateClass(type, ANNOTATIONS)) {
                Class<?> userClass = ClassUtils.getUserClass(type);
                conflicts.check(userClass);
                for (Method method : methodsOf(userClass)) {
                    check(method, bean, singleton != null && type.isInterface());
                    conflicts.check(method, userClass);
                }
            }
        }
        conflicts.report(mode);
    }

    private static List<Method> methodsOf(Class<?> type) {
        try {
            return List.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS));
        } catch (IllegalStateException e) {
            LOG.debug("Could not inspect a class that refers to absent ones, type={}", type, e);
            return List.of();
        }
    }

    private static void check(Method method, @Nullable Object bean, boolean generated) {
        MergedAnnotations annotations = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        int modifiers = method.getModifiers();
        for (Class<? extends Annotation> annotation : ANNOTATIONS) {
            boolean annotatedOnClass = AopUtils.isCglibProxy(bean)
                    && Modifier.isPublic(modifiers)
                    && Modifier.isFinal(modifiers)
                    && !Modifier.isStatic(modifiers)
                    && AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), annotation);
            if (!annotations.isPresent(annotation) && !annotatedOnClass) {
                continue;
            }
            String subject = "@" + annotation.getSimpleName() + " has no effect on "
                    + ClassUtils.getQualifiedMethodName(method) + ", because ";

            if (Modifier.isPrivate(modifiers)
                    || Modifier.isStatic(modifiers)
                    || (Modifier.isFinal(modifiers) && (AopUtils.isCglibProxy(bean) || !isInInterface(method, bean)))) {
                throw new InvalidSettingException(
                        subject + "a proxy cannot intercept a private, final or static method.",
                        "Remove that modifier and call the method from another bean, or remove the annotation.");
            }
            if (AopUtils.isJdkDynamicProxy(bean) && !isInInterface(method, bean)) {
                throw new InvalidSettingException(
                        subject + "its bean's proxy has only the methods of its interfaces.",
                        "Declare the method in an interface, or set spring.aop.proxy-target-class=true.");
            }
            if (CALLBACKS.stream().anyMatch(annotations::isPresent)
                    || (bean instanceof InitializingBean && method.getName().equals("afterPropertiesSet"))) {
                throw new InvalidSettingException(
                        subject + "Spring calls lifecycle methods without the proxy.",
                        "Move the work to another bean's method, or to an ApplicationRunner.");
            }
            if (generated && annotation == TccBranch.class) {
                throw new InvalidSettingException(
                        subject + "its bean is generated from an interface, as a repository or an HTTP client is.",
                        "Move the try and its handlers to a class that calls this bean.");
            }
        }
    }

    private static boolean isInInterface(Method method, @Nullable Object bean) {
        return ClassUtils.getAllInterfacesForClassAsSet(bean == null ? method.getDeclaringClass() : bean.getClass())
                .stream()
                .anyMatch(type -> ClassUtils.hasAtLeastOneMethodWithName(type, method.getName()));
    }
}
