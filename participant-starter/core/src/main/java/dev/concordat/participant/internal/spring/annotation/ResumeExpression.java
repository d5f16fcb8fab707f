package dev.concordat.participant.internal.spring.annotation;

import dev.concordat.participant.InvalidSagaIdException;
import dev.concordat.protocol.TransactionId;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/** The {@code resume} attribute of one method. Thread-safe. */
record ResumeExpression(Method method, Expression expression) {

    private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();

    /** Returns null for an empty attribute. A malformed expression stops the start. */
    static @Nullable ResumeExpression parse(Method method, String text) {
        try {
            return text.isEmpty() ? null : new ResumeExpression(method, new SpelExpressionParser().parseRaw(text));
        } catch (ExpressionException e) {
            throw invalid(method, e);
        }
    }

    TransactionId evaluate(Object target, @Nullable Object[] arguments) {
        try {
            Object id = expression.getValue(new MethodBasedEvaluationContext(target, method, arguments, NAMES));
            if (id == null) {
                throw new EvaluationException(
                        "it is null (parameter names need the compiler option -parameters; #p0 does not)");
            }
            return TransactionId.parse(id.toString());
        } catch (ExpressionException e) {
            throw invalid(method, e);
        } catch (IllegalArgumentException malformed) {
            throw new InvalidSagaIdException(describe(method), malformed);
        }
    }

    private static String describe(Method method) {
        return "The saga id of " + method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    private static IllegalArgumentException invalid(Method method, RuntimeException cause) {
        return new IllegalArgumentException(
                describe(method) + " is not usable: " + cause.getMessage()
                        + ". resume is a SpEL expression that must yield the id that suspend() returned",
                cause);
    }
}
