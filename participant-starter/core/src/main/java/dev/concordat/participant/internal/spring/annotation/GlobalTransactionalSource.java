package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactional;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the {@code @GlobalTransactional} options of a method. The search order is that of {@code @Transactional}: the
 * class's method, the class, the interface's method, the interface. Meta-annotations are included. Thread-safe.
 */
final class GlobalTransactionalSource {

    private final ConcurrentMap<MethodClassKey, Optional<Attributes>> cache = new ConcurrentHashMap<>();

    private final DurationAttributes durations;

    GlobalTransactionalSource(StringValueResolver placeholders) {
        this.durations = new DurationAttributes(placeholders);
    }

    /**
     * The attributes of an annotation. Lock names depend on the arguments, so the options have none. The options are read on first
     * use, because Spring AOT matches pointcuts in the build, where placeholders have no values.
     */
    record Attributes(
            Supplier<GlobalTransactionOptions> options,
            LockExpressions locks,
            @Nullable KeyExpression key,
            @Nullable ResumeExpression resume,
            @Nullable LabelExpression label) {

        GlobalTransactionOptions forCall(Object target, @Nullable Object[] arguments) {
            GlobalTransactionOptions keyed = key == null ? options.get() : key.apply(options.get(), target, arguments);
            if (label != null) {
                keyed = keyed.withLabel(label.evaluate(target, arguments));
            }
            if (resume != null) {
                keyed = keyed.withResume(resume.evaluate(target, arguments));
            }
            return locks.expressions().isEmpty()
                    ? keyed
                    : keyed.withLocks(locks.evaluate(target, arguments).toArray(String[]::new));
        }
    }

    /** Returns the attributes of a method when it is called on an object of this class; empty if it is not annotated. */
    Optional<Attributes> attributes(Method method, Class<?> type) {
        return method.getDeclaringClass() == Object.class
                ? Optional.empty()
                : cache.computeIfAbsent(new MethodClassKey(method, type), key -> read(method, type));
    }

    boolean hasIdempotencyKeys() {
        return cache.values().stream().flatMap(Optional::stream).anyMatch(found -> found.key() != null);
    }

    private Optional<Attributes> read(Method called, Class<?> type) {
        Method method = AopUtils.getMostSpecificMethod(called, type);
        return Optional.ofNullable(annotationOf(called, type))
                .map(annotation -> new Attributes(
                        SingletonSupplier.of(() ->
                                options(annotation, type.getSimpleName() + "." + method.getName(), durations))::obtain,
                        LockExpressions.parse(method, annotation.locks()),
                        KeyExpression.parse(annotation, method, type),
                        ResumeExpression.parse(method, annotation.resume()),
                        LabelExpression.parse(method, annotation.label())));
    }

    static @Nullable GlobalTransactional annotationOf(Method called, Class<?> type) {
        Method method = AopUtils.getMostSpecificMethod(called, type);
        GlobalTransactional found = findAnnotation(method);
        if (found == null && ClassUtils.isUserLevelMethod(called)) {
            found = findAnnotation(type);
        }
        if (found == null && !method.equals(called)) {
            found = findAnnotation(called);
            if (found == null && ClassUtils.isUserLevelMethod(called)) {
                found = findAnnotation(called.getDeclaringClass());
            }
        }
        return found;
    }

    static @Nullable GlobalTransactional findAnnotation(AnnotatedElement element) {
        return AnnotatedElementUtils.findMergedAnnotation(element, GlobalTransactional.class);
    }

    /** Returns the options that do not depend on the arguments of a call. */
    static GlobalTransactionOptions options(
            GlobalTransactional annotation, String defaultName, DurationAttributes durations) {
        String name = annotation.name().isEmpty() ? defaultName : annotation.name();
        GlobalTransactionOptions options = GlobalTransactionOptions.DEFAULTS
                .withName(name)
                .withPropagation(annotation.propagation())
                .withRollbackRules(List.of(annotation.rollbackFor()), List.of(annotation.noRollbackFor()))
                .withTolerateLostCalls(annotation.tolerateLostCalls())
                .withSharedIdempotencyKey(annotation.sharedIdempotencyKey())
                .withTolerateUncomparedArguments(annotation.tolerateUncomparedArguments())
                .withOnFailure(annotation.onFailure())
                .withPrepare(annotation.prepare());
        options = durations
                .parse("timeout", annotation.timeout())
                .map(options::withTimeout)
                .orElse(options);
        options = durations
                .parse("lockWait", annotation.lockWait())
                .map(options::withLockWait)
                .orElse(options);
        options = durations
                .parse("awaitCompletion", annotation.awaitCompletion())
                .map(options::withAwaitCompletion)
                .orElse(options);
        if (annotation.saga()) {
            options = options.withSaga();
        }
        return annotation.snapshot().length == 0 ? options : options.withSnapshot(annotation.snapshot());
    }
}
