package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.demarcation.CallPlan;
import dev.concordat.participant.internal.transaction.demarcation.CallerState;
import dev.concordat.participant.internal.transaction.demarcation.OptionRules;
import dev.concordat.protocol.TransactionId;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationSelectors;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Reports every {@code @GlobalTransactional} that can never work, or whose attributes are ignored. */
final class AnnotationConflicts {

    private static final TransactionId ANY_SAGA = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    private final Set<Conflict> found = new LinkedHashSet<>();

    private final Set<String> withoutLocalTransaction = new TreeSet<>();
    private final LocalTransactionCheck localTransactions;
    private final DurationAttributes durations;

    private record Conflict(String location, String problem) {}

    AnnotationConflicts(LocalTransactionCheck localTransactions, DurationAttributes durations) {
        this.durations = durations;
        this.localTransactions = localTransactions;
    }

    void check(Class<?> type) {
        checkOptions(type, type.getName());
    }

    /** Checks a method of the type, which is {@code exact} if the bean cannot be of a subclass. */
    void check(Method method, Class<?> type, boolean exact) {
        String location = ClassUtils.getQualifiedMethodName(method);
        checkOptions(method, location);
        // A method that is not public may be a helper, whose calls never pass the proxy of its annotated class.
        boolean isAdvised = (Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                || AnnotatedElementUtils.hasAnnotation(method, GlobalTransactional.class);
        GlobalTransactional annotation = isAdvised ? GlobalTransactionalSource.annotationOf(method, type) : null;
        if (annotation != null) {
            addFailureOf(location, () -> KeyExpression.parse(annotation, method, type));
            addFailureOf(location, () -> LockExpressions.parse(method, annotation.locks()));
            addFailureOf(location, () -> ResumeExpression.parse(method, annotation.resume()));
            addFailureOf(location, () -> LabelExpression.parse(method, annotation.label()));
            // The definition of a lazy bean may name a supertype, which lacks the annotations of the bean's class.
            if ((exact || method.isDefault()) && !ReflectionUtils.isObjectMethod(method)) {
                localTransactions
                        .findRuleConflicts(method, type, annotation)
                        .forEach(problem ->
                                found.add(new Conflict(ClassUtils.getQualifiedMethodName(method, type), problem)));
                localTransactions.check(method, type, annotation).ifPresent(withoutLocalTransaction::add);
            }
            // The expressions of a class need not fit its setters, or other methods that no caller uses.
            if (AnnotatedElementUtils.hasAnnotation(method, GlobalTransactional.class)) {
                ExpressionNames names =
                        new ExpressionNames(AopUtils.getMostSpecificMethod(method, type), exact ? type : null);
                Stream.concat(
                                Stream.of(annotation.locks()),
                                Stream.of(annotation.idempotencyKey(), annotation.resume(), annotation.label()))
                        .filter(text -> !text.isEmpty())
                        // An assignment may define a variable for the later expressions.
                        .takeWhile(text -> !text.replaceAll("'[^']*'", "").contains("="))
                        .forEach(text -> addFailureOf(location, () -> names.check(text)));
            }
            if (OptionRules.action(annotation.propagation(), CallerState.NONE) != CallPlan.Action.RUN_WITHOUT) {
                addFailureOf(location, () -> LazyResults.rejectIfLazy(method));
                addFailureOf(location, () -> LazyResults.rejectIfBodyIsLazy(method));
            }
        }
    }

    void report() {
        if (!found.isEmpty()) {
            throw failure();
        }
        localTransactions.report(withoutLocalTransaction);
    }

    private InvalidSettingException failure() {
        return new InvalidSettingException(
                found.stream()
                        .map(conflict -> "@GlobalTransactional on " + conflict.location + " cannot work as declared. "
                                + conflict.problem + ".")
                        .collect(Collectors.joining("\n")),
                "Correct each annotation.");
    }

    private void checkOptions(AnnotatedElement element, String location) {
        GlobalTransactional annotation = GlobalTransactionalSource.findAnnotation(element);
        if (annotation != null) {
            addFailureOf(
                    location,
                    () -> OptionRules.conflicts(options(annotation))
                            .forEach(problem -> found.add(new Conflict(location, problem))));
            addFailureOf(location, () -> rejectOverriddenAttributes(element));
            AnnotationUtils.getAnnotationAttributes(annotation)
                    .forEach((name, value) -> addFailureOf(location, () -> checkAttribute(name, value)));
        }
    }

    private void checkAttribute(String name, Object value) {
        if (DurationAttributes.NAMES.contains(name)) {
            var unused = durations.parse(name, (String) value);
        } else if (ObjectUtils.nullSafeToString(value).contains("${")) {
            throw new IllegalArgumentException("Property placeholders are not resolved in " + name
                    + ", only in durations. Use a constant, or the template");
        }
    }

    /** Only one of several annotations applies, as with meta-annotations or two interfaces. Overriding a supertype's is intended. */
    private static void rejectOverriddenAttributes(AnnotatedElement element) {
        MergedAnnotations all = MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        MergedAnnotation<GlobalTransactional> chosen =
                all.get(GlobalTransactional.class, null, MergedAnnotationSelectors.firstDirectlyDeclared());
        Map<String, Object> applied = chosen.asMap();
        List<String> ignored = all.stream(GlobalTransactional.class)
                .filter(other -> owner(other) == owner(chosen) || !owner(other).isAssignableFrom(owner(chosen)))
                .flatMap(other -> other.filterDefaultValues().asMap().entrySet().stream())
                .filter(attribute -> !Objects.deepEquals(attribute.getValue(), applied.get(attribute.getKey())))
                .map(Map.Entry::getKey)
                .toList();
        if (!ignored.isEmpty()) {
            throw new IllegalStateException("A second @GlobalTransactional is ignored, with its " + ignored
                    + ". Put all attributes into one annotation");
        }
    }

    private static Class<?> owner(MergedAnnotation<?> annotation) {
        Object source = Objects.requireNonNull(annotation.getSource());
        return source instanceof Method method ? method.getDeclaringClass() : (Class<?>) source;
    }

    private void addFailureOf(String location, Runnable check) {
        try {
            check.run();
        } catch (RuntimeException e) {
            found.add(new Conflict(location, String.valueOf(e.getMessage())));
        }
    }

    /** The values of the expressions do not matter to the rules. */
    private GlobalTransactionOptions options(GlobalTransactional annotation) {
        GlobalTransactionOptions options =
                GlobalTransactionalSource.options(annotation, "", durations).withLocks(annotation.locks());
        if (!annotation.idempotencyKey().isEmpty()) {
            options = options.withIdempotencyKey("any");
        }
        return annotation.resume().isEmpty() ? options : options.withResume(ANY_SAGA);
    }
}
