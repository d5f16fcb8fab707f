package dev.concordat.participant.internal.annotation;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Propagation;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.util.ReflectionUtils;

/** Checks at startup for uses of {@code @GlobalTransactional} that would have an unexpected effect. */
final class AnnotationValidator {

    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();

    /** A fast check that rules out most classes. */
    boolean isCandidate(Class<?> type) {
        return AnnotationUtils.isCandidateClass(type, GlobalTransactional.class);
    }

    /**
     * Checks each method of an annotated class, once per class.
     *
     * @throws IllegalStateException if a method's annotation cannot be honored
     */
    void check(Class<?> type) {
        if (checked.add(type)) {
            for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type)) {
                GlobalTransactional annotation =
                        AnnotatedElementUtils.findMergedAnnotation(method, GlobalTransactional.class);
                if (annotation != null) {

                    refuseInListener(method, annotation.propagation());
                }
            }
        }
    }

    /** Applies the restriction that Spring has had for {@code @Transactional} since 6.1. */
    private static void refuseInListener(Method method, Propagation propagation) {
        if (AnnotatedElementUtils.hasAnnotation(method, TransactionalEventListener.class)
                && propagation != Propagation.REQUIRES_NEW
                && propagation != Propagation.NOT_SUPPORTED) {
            throw new IllegalStateException("@TransactionalEventListener method must not be annotated with"
                    + " @GlobalTransactional unless its propagation is REQUIRES_NEW or"
                    + " NOT_SUPPORTED, as the transaction that published the event has ended or is"
                    + " about to end: " + method);
        }
    }
}
