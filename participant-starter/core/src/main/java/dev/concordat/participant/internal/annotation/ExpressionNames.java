package dev.concordat.participant.internal.annotation;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** Checks the parameters and bean properties that every evaluation of a method's expression needs. */
record ExpressionNames(Method method, Class<?> type) {

    /** Throws if the expression is malformed, or needs a name that does not exist. */
    void check(String expression) {
        check(new SpelExpressionParser().parseRaw(expression).getAST());
    }

    private void check(SpelNode node) {
        String name = node.toStringAST();
        if (node instanceof VariableReference && !isVariable(name.substring(1))) {
            throw new IllegalArgumentException(
                    name + " is no parameter (names need the compiler option -parameters; #p0 does not)");
        }
        if (node instanceof PropertyOrFieldReference && !isProperty(name)) {
            throw new IllegalArgumentException(name + " is no property of the bean. Write '" + name + "' for text, or #"
                    + name + " for a parameter");
        }
        int operands = node instanceof OpPlus ? node.getChildCount() : node instanceof CompoundExpression ? 1 : 0;
        for (int i = 0; i < operands; i++) {
            check(node.getChild(i));
        }
    }

    private boolean isVariable(String name) {
        Object[] arguments = new Object[method.getParameterCount()];
        Arrays.fill(arguments, true);
        EvaluationContext context =
                new MethodBasedEvaluationContext(type, method, arguments, new DefaultParameterNameDiscoverer());
        return name.equals("root") || name.equals("this") || context.lookupVariable(name) != null;
    }

    private boolean isProperty(String name) {
        // The class of a lazy bean may not be known yet.
        return Modifier.isAbstract(type.getModifiers())
                || ReflectionUtils.findField(type, name) != null
                || Arrays.stream(type.getMethods())
                        .anyMatch(getter -> getter.getParameterCount() == 0
                                && StringUtils.endsWithIgnoreCase(getter.getName(), name));
    }
}
