package dev.concordat.participant.internal.spring.annotation;

import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ObjectUtils;

/** The {@code label} attribute of one method. Thread-safe. */
final class LabelExpression {

    private static final Logger LOG = LoggerFactory.getLogger(LabelExpression.class);
    private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();

    private final Method method;
    private final Expression expression;
    private final AtomicBoolean warned = new AtomicBoolean();

    private LabelExpression(Method method, Expression expression) {
        this.method = method;
        this.expression = expression;
    }

    /** Returns null for an empty attribute. A malformed expression stops the start. */
    static @Nullable LabelExpression parse(Method method, String text) {
        try {
            return text.isEmpty() ? null : new LabelExpression(method, new SpelExpressionParser().parseRaw(text));
        } catch (ExpressionException e) {
            throw new IllegalArgumentException(
                    "The label of " + method.getDeclaringClass().getSimpleName() + "." + method.getName()
                            + " is not usable: " + e.getMessage()
                            + ". It is a SpEL expression, with literal text in single quotes: \"'order-' + #id\"",
                    e);
        }
    }

    /** Never throws, because a label is only shown to operators and must not fail the work. */
    @Nullable
    String evaluate(Object target, @Nullable Object[] arguments) {
        try {
            Object value = ObjectUtils.unwrapOptional(
                    expression.getValue(new MethodBasedEvaluationContext(target, method, arguments, NAMES)));
            return value == null ? null : value.toString();
        } catch (RuntimeException e) {
            if (!warned.getAndSet(true)) {
                LOG.warn("Could not evaluate a label, so the transaction has none, method={}", method, e);
            }
            return null;
        }
    }
}
