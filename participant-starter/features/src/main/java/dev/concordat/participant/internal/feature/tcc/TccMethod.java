package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.ToleratesRollback;
import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.context.TccCalls;
import dev.concordat.participant.tcc.TccBranch;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A validated {@link TccBranch} method with its handlers.
 *
 * @param bean the name of the bean that has the methods
 * @param type the bean's class
 * @param attribute the method's {@code @Transactional} settings, or the defaults
 */
record TccMethod(
        String name,
        String bean,
        Class<?> type,
        Method method,
        @Nullable Method confirm,
        Method cancel,
        boolean external,
        List<String> omittedThreadLocals,
        TransactionAttribute attribute) {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,100}");
    private static final Set<Integer> NOT_JOINING = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRES_NEW,
            TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
            TransactionDefinition.PROPAGATION_NEVER);

    /**
     * Resolves the handlers of an annotated method.
     *
     * @throws InvalidSettingException if the declaration cannot work
     */
    static TccMethod of(String bean, Class<?> type, Method method, TccBranch declared) {
        int modifiers = method.getModifiers();
        if (Modifier.isPrivate(modifiers) || Modifier.isFinal(modifiers) || Modifier.isStatic(modifiers)) {
            throw invalid(
                    method, "is private, final or static, so a proxy cannot intercept it", "Remove that modifier.");
        }
        if (!NAME.matcher(declared.name()).matches()) {
            throw invalid(
                    method, "has the name '" + declared.name() + "'", "Use 1 to 100 ASCII letters, digits and -_.");
        }
        requireSynchronous(method, method);
        TransactionAttribute attribute =
                new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, type);
        if (attribute != null && NOT_JOINING.contains(attribute.getPropagationBehavior())) {
            throw invalid(
                    method,
                    "has a propagation that leaves the local transaction of its record",
                    "Use the default propagation of @Transactional: a try always runs in a new local transaction.");
        }
        Method confirm = declared.confirm().isEmpty() ? null : handler(type, method, "confirm", declared.confirm());
        Method cancel = handler(type, method, "cancel", declared.cancel());
        if (cancel.equals(confirm)) {
            throw invalid(method, "has the same method for confirm and cancel", "Name two different methods.");
        }
        if (declared.external()
                && cancel.getParameterCount() > method.getParameterCount()
                && cancel.getParameterTypes()[method.getParameterCount()].isPrimitive()) {
            throw invalid(
                    method,
                    "is external, so its cancel method " + cancel.getName()
                            + " may get no result, but takes a primitive one",
                    "Declare that parameter with its wrapper type.");
        }
        return new TccMethod(
                declared.name(),
                bean,
                type,
                method,
                confirm,
                cancel,
                declared.external(),
                List.of(declared.omitThreadLocals()),
                attribute == null ? new DefaultTransactionAttribute() : attribute);
    }

    private static Method handler(Class<?> type, Method method, String role, String name) {
        List<Method> found = Stream.of(
                        ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                .filter(candidate -> candidate.getName().equals(name) && !candidate.equals(method))
                .filter(candidate -> hasMatchingParameters(type, method, candidate))
                .toList();
        if (found.size() != 1) {
            String parameters = Stream.of(method.getParameterTypes())
                    .map(Class::getSimpleName)
                    .collect(Collectors.joining(", "));
            throw invalid(
                    method,
                    "names the " + role + " method '" + name + "', but its bean has "
                            + (found.isEmpty() ? "no" : "more than one")
                            + " other method of that name with fitting parameters",
                    "Declare exactly one method " + name + "(" + parameters + ")"
                            + (method.getReturnType() == void.class
                                    ? "."
                                    : ", optionally with a last parameter of type "
                                            + method.getReturnType().getSimpleName() + " for the result."));
        }
        requireSynchronous(method, found.get(0));
        for (Class<? extends Annotation> ignored : List.of(GlobalTransactional.class, ToleratesRollback.class)) {
            if (AnnotatedElementUtils.hasAnnotation(found.get(0), ignored)) {
                throw invalid(
                        method,
                        "has the " + role + " method " + name + ", on which @" + ignored.getSimpleName()
                                + " has no effect, because a handler runs after the decision and without the proxy",
                        "Remove the annotation. If other callers need it, give them a method of their own.");
            }
        }
        ReflectionUtils.makeAccessible(found.get(0));
        return found.get(0);
    }

    private static boolean hasMatchingParameters(Class<?> type, Method method, Method handler) {
        int count = handler.getParameterCount();
        int tryParameterCount = method.getParameterCount();
        if (count != tryParameterCount && (count != tryParameterCount + 1 || method.getReturnType() == void.class)) {
            return false;
        }
        return IntStream.range(0, count).allMatch(i -> {
            ResolvableType value = valueType(type, method, i);
            ResolvableType parameterType = ResolvableType.forMethodParameter(handler, i, type);
            return (value.toClass().isPrimitive() || parameterType.toClass().isPrimitive())
                    ? ClassUtils.isAssignable(parameterType.toClass(), value.toClass())
                    : parameterType.isAssignableFrom(value);
        });
    }

    private static ResolvableType valueType(Class<?> type, Method method, int index) {
        return index < method.getParameterCount()
                ? ResolvableType.forMethodParameter(method, index, type)
                : ResolvableType.forMethodReturnType(method, type);
    }

    private static void requireSynchronous(Method method, Method checked) {
        Class<?> result = checked.getReturnType();
        if (Future.class.isAssignableFrom(result)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null) {
            throw invalid(
                    method,
                    "would be recorded as done before its work is: " + checked.getName() + " returns a "
                            + result.getSimpleName(),
                    "Wait for the work inside the method.");
        }
    }

    private static InvalidSettingException invalid(Method method, String problem, String remedy) {
        return new InvalidSettingException(
                "The @TccBranch method " + ClassUtils.getQualifiedMethodName(method) + " " + problem + ".", remedy);
    }

    /** Returns the exception for a declaration that cannot work; {@code problem} continues a sentence about the method. */
    InvalidSettingException invalid(String problem, String remedy) {
        return invalid(method, problem, remedy);
    }

    /** Returns the declared type of an argument or, at the index after the last one, of the result. */
    Type valueType(int index) {
        ResolvableType declared = valueType(type, method, index);
        if (declared.getType() instanceof TypeVariable
                && declared.hasGenerics()
                && !declared.hasUnresolvableGenerics()) {
            // Spring resolves a type variable to a raw class.
            declared = ResolvableType.forClassWithGenerics(declared.toClass(), declared.getGenerics());
        }
        return GenericTypeResolver.resolveType(declared.getType(), type);
    }

    /** Returns the name of a parameter or, at the index after the last one, of the result. */
    String valueName(int index) {
        return index < method.getParameterCount() ? method.getParameters()[index].getName() : "result";
    }

    /** Whether a handler takes the result, which must then be stored. */
    boolean storesResult() {
        return takesResult(cancel) || (confirm != null && takesResult(confirm));
    }

    boolean takesResult(Method handler) {
        return handler.getParameterCount() > method.getParameterCount();
    }

    /** Calls a handler on the bean behind its proxies, whose advice could move the work out of the handler's local transaction. */
    void invoke(Object bean, Method handler, BranchKey branch, @Nullable Object[] arguments, @Nullable Object result)
            throws Throwable {
        @Nullable Object[] values = Arrays.copyOf(arguments, handler.getParameterCount());
        if (takesResult(handler)) {
            values[arguments.length] = result;
        }
        Object target = targetOf(bean);
        HandlerResults.check(
                handler, TccCalls.run(branch, () -> AopUtils.invokeJoinpointUsingReflection(target, handler, values)));
    }

    private static Object targetOf(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : targetOf(target);
    }
}
