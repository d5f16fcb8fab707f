package dev.concordat.participant.internal.spring.threads;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.MethodClassKey;
import org.springframework.scheduling.annotation.AnnotationAsyncExecutionInterceptor;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.util.function.SingletonSupplier;

/** Finds the executors of {@code concordat.threads.excluded-executors}, and the {@code @Async} methods that use them. Thread-safe. */
public final class ExcludedExecutors {

    private final ConfigurableBeanFactory beans;
    private final Supplier<Set<String>> names;
    private final AsyncLookup lookup = new AsyncLookup();
    private final Map<MethodClassKey, Boolean> methods = new ConcurrentHashMap<>();
    private final SingletonSupplier<Boolean> defaultExcluded = SingletonSupplier.of(this::isDefaultExcluded);

    /** Creates an instance that reads the listed names on first use. */
    public ExcludedExecutors(ConfigurableBeanFactory beans, Supplier<Set<String>> listed) {
        this.beans = beans;
        this.names = SingletonSupplier.of(() -> listed.get().stream()
                .flatMap(name -> Stream.concat(Stream.of(name), Stream.of(beans.getAliases(name))))
                .collect(Collectors.toSet()))::obtain;
    }

    /** Returns the names and aliases of the excluded beans. */
    public Set<String> names() {
        return names.get();
    }

    /** Whether Spring submits this call of an {@code @Async} method to an excluded bean. */
    public boolean isExcluded(MethodInvocation call) {
        if (names().isEmpty()) {
            return false;
        }
        Object target = call.getThis();
        Class<?> type = target == null ? null : AopUtils.getTargetClass(target);
        MethodClassKey key = new MethodClassKey(call.getMethod(), type);
        Boolean excluded = methods.get(key);
        if (excluded == null) {
            // Without a lock, because the lookup may create beans.
            excluded = hasExcludedExecutor(AopUtils.getMostSpecificMethod(call.getMethod(), type));
            methods.put(key, excluded);
        }
        return excluded;
    }

    private boolean hasExcludedExecutor(Method method) {
        String qualifier = new EmbeddedValueResolver(beans).resolveStringValue(lookup.qualifierOf(method));
        if (qualifier == null || qualifier.isEmpty()) {
            return defaultExcluded.obtain();
        }
        return names().contains(qualifier)
                || isListed(BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, Executor.class, qualifier));
    }

    private boolean isDefaultExcluded() {
        AsyncConfigurer configurer =
                beans.getBeanProvider(AsyncConfigurer.class).getIfUnique();
        Executor configured = configurer == null ? null : configurer.getAsyncExecutor();
        return isListed(configured == null ? lookup.defaultOf(beans) : configured);
    }

    private boolean isListed(@Nullable Executor executor) {
        return names().stream()
                .anyMatch(
                        name -> beans.containsBean(name) && beans.getBean(name).equals(executor));
    }

    /** Applies Spring's own rules, which it offers only to subclasses. */
    private static final class AsyncLookup extends AnnotationAsyncExecutionInterceptor {

        AsyncLookup() {
            super(null);
        }

        String qualifierOf(Method method) {
            return Objects.requireNonNullElse(getExecutorQualifier(method), "");
        }

        @Nullable
        Executor defaultOf(BeanFactory beans) {
            return getDefaultExecutor(beans);
        }
    }
}
