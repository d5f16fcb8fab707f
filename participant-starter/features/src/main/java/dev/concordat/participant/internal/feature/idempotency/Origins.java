package dev.concordat.participant.internal.feature.idempotency;

import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.internal.detection.TaskSites;
import dev.concordat.participant.internal.spring.annotation.TypedCallback;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Tells apart the operations that share a default name. The name cannot include more, because it selects the row of each
 * stored key. Thread-safe.
 */
final class Origins {

    private final ConfigurableListableBeanFactory beans;
    private final String process = UUID.randomUUID().toString();

    Origins(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Returns null if the call has an explicit name, with which operations share their keys on purpose. */
    @Nullable
    Origin of(GlobalTransactionOptions options, GlobalTransactionCallback<?, ?> callback) {
        if (callback instanceof TypedCallback<?, ?> typed) {
            return typed.key().named() ? null : ofMethod(typed);
        }
        return options.name() == null ? ofCallback(callback) : null;
    }

    private Origin ofMethod(TypedCallback<?, ?> call) {
        Object target = call.target();
        return new Origin(
                beanName(target).orElse(null),
                call.key().owner().getName(),
                signature(call.key().method()),
                process,
                target != null && target.getClass().isHidden()
                        ? target.getClass().getName()
                        : null);
    }

    private Origin ofCallback(Object callback) {
        Class<?> code = callback.getClass();
        if (!code.isHidden() && !code.isAnonymousClass()) {
            return new Origin(
                    beanName(callback).orElse(null),
                    ClassUtils.getUserClass(code).getName(),
                    "execute",
                    process,
                    null);
        }
        TaskSites.Method caller = TaskSites.methodThatPasses(code)
                .orElseGet(() -> new TaskSites.Method(code.getNestHost().getName(), ""));
        String bean = Stream.of(code.getDeclaredFields())
                .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
                .flatMap(field -> beanName(ReflectionUtils.getField(field, callback)).stream())
                .findFirst()
                .orElse(null);
        return new Origin(bean, caller.className(), caller.name(), process, code.getName());
    }

    private Optional<String> beanName(@Nullable Object target) {
        return target == null
                ? Optional.empty()
                : Stream.of(beans.getSingletonNames())
                        .filter(name -> beans.containsSingleton(name) && isOrProxies(beans.getSingleton(name), target))
                        .sorted()
                        .findFirst();
    }

    @SuppressWarnings("ReferenceEquality") // Two beans may be equal.
    private static boolean isOrProxies(@Nullable Object bean, Object target) {
        return bean != null && (bean == target || isOrProxies(AopProxyUtils.getSingletonTarget(bean), target));
    }

    /** Whether these are two operations. Code that no longer exists was renamed or moved by a deployment. */
    boolean differ(Origin stored, Origin current) {
        if (stored.bean() != null
                && current.bean() != null
                && !stored.bean().equals(current.bean())
                && beans.containsBean(stored.bean())) {
            return true;
        }
        if (stored.process().equals(current.process()) && (stored.lambda() != null || current.lambda() != null)) {
            return !Objects.equals(stored.lambda(), current.lambda());
        }
        return !(stored.type().equals(current.type()) && stored.method().equals(current.method())) && exists(stored);
    }

    private boolean exists(Origin origin) {
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(origin.type(), loader)
                && Stream.of(ReflectionUtils.getAllDeclaredMethods(ClassUtils.resolveClassName(origin.type(), loader)))
                        .anyMatch(method -> method.getName().equals(origin.method())
                                || signature(method).equals(origin.method()));
    }

    private static String signature(Method method) {
        return Stream.of(method.getParameterTypes())
                .map(Class::getTypeName)
                .collect(Collectors.joining(",", method.getName() + "(", ")"));
    }
}
