package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.LastWriterWins;
import dev.concordat.participant.ToleratesRollback;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.tcc.TccBranch;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/** Rejects an annotation of the starter on a method whose calls no proxy intercepts. */
final class AnnotationPlacement {

    static final List<Class<? extends Annotation>> ANNOTATIONS =
            List.of(GlobalTransactional.class, ToleratesRollback.class, LastWriterWins.class, TccBranch.class);
    private static final List<String> CALLBACKS =
            List.of("jakarta.annotation.PostConstruct", "jakarta.annotation.PreDestroy");

    private AnnotationPlacement() {}

    /**
     * Checks the method's modifiers against its bean's proxy.
     *
     * @param bean null if it has not been created
     * @param generated whether the bean is generated from an interface
     */
    static void check(Method method, @Nullable Object bean, boolean generated) {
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
            String subject = subject(annotation, method);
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
                throw calledWithoutProxy(subject);
            }
            if (generated && annotation == TccBranch.class) {
                throw new InvalidSettingException(
                        subject + "its bean is generated from an interface, as a repository or an HTTP client is.",
                        "Move the try and its handlers to a class that calls this bean.");
            }
        }
    }

    /** Checks the methods that Spring calls to create, initialize or destroy a bean of this definition. */
    static void checkCallbacks(Method method, BeanDefinition definition) {
        String name = method.getName();
        boolean isCallback = name.equals(definition.getInitMethodName())
                || name.equals(definition.getDestroyMethodName())
                || (name.equals("destroy") && DisposableBean.class.isAssignableFrom(method.getDeclaringClass()));
        if ((isCallback && method.getParameterCount() == 0) || method.isAnnotationPresent(Bean.class)) {
            for (Class<? extends Annotation> annotation : ANNOTATIONS) {
                if (AnnotatedElementUtils.hasAnnotation(method, annotation)) {
                    throw calledWithoutProxy(subject(annotation, method));
                }
            }
        }
    }

    private static String subject(Class<? extends Annotation> annotation, Method method) {
        return "@" + annotation.getSimpleName() + " has no effect on " + ClassUtils.getQualifiedMethodName(method)
                + ", because ";
    }

    private static InvalidSettingException calledWithoutProxy(String subject) {
        return new InvalidSettingException(
                subject + "Spring calls lifecycle and @Bean methods without the proxy.",
                "Move the work to another bean's method, or to an ApplicationRunner.");
    }

    private static boolean isInInterface(Method method, @Nullable Object bean) {
        return ClassUtils.getAllInterfacesForClassAsSet(bean == null ? method.getDeclaringClass() : bean.getClass())
                .stream()
                .anyMatch(type -> ClassUtils.hasAtLeastOneMethodWithName(type, method.getName()));
    }
}
