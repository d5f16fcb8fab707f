package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.tcc.TccBranch;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/** Finds and validates the application's {@link TccBranch} methods. Thread-safe. */
public final class TccMethods {

    private static final Logger LOG = LoggerFactory.getLogger(TccMethods.class);
    private static final Set<String> REQUEST_BOUND_SCOPES = Set.of("request", "session");

    private final ConfigurableListableBeanFactory beans;

    private final Map<String, TccMethod> byName = new ConcurrentHashMap<>();
    private final Map<Class<?>, Map<Method, TccBranch>> declared = new ConcurrentHashMap<>();
    private volatile boolean started;

    public TccMethods(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Registers the TCC methods of a bean, and returns them by their most specific method. */
    Map<Method, TccMethod> register(String bean, Class<?> beanClass) {
        Class<?> type = ClassUtils.getUserClass(beanClass);
        Map<Method, TccBranch> annotated = declared.computeIfAbsent(type, TccMethods::annotated);
        // A scoped proxy passes the call to its target, which is a bean too.
        if (annotated.isEmpty() || beans.containsBean(ScopedProxyUtils.getTargetBeanName(bean))) {
            return Map.of();
        }
        Map<Method, TccMethod> found = new HashMap<>();
        annotated.forEach((method, annotation) -> found.put(method, add(TccMethod.of(bean, type, method, annotation))));
        return Collections.unmodifiableMap(found);
    }

    private static Map<Method, TccBranch> annotated(Class<?> type) {
        if (type.getName().startsWith("org.springframework.")
                || !AnnotationUtils.isCandidateClass(type, TccBranch.class)) {
            return Map.of();
        }
        try {
            return MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<TccBranch>)
                    method -> AnnotatedElementUtils.findMergedAnnotation(method, TccBranch.class));
        } catch (IllegalStateException e) {
            // A lazy bean may refer to classes that are absent, in which case Spring could not create it either.
            LOG.debug("Could not search a class for TCC methods, type={}", type, e);
            return Map.of();
        }
    }

    private TccMethod add(TccMethod method) {
        if (!beans.containsBeanDefinition(method.bean())
                || REQUEST_BOUND_SCOPES.contains(
                        String.valueOf(beans.getBeanDefinition(method.bean()).getScope()))) {
            throw method.invalid("is not in a bean that can be found after a restart", "Move it to a singleton bean.");
        }
        if (started && !byName.containsKey(method.name())) {
            throw method.invalid(
                    "was not found at startup, so after a restart its open branches wait for its next try",
                    "Let the bean's definition name its class, or add @Lazy(false).");
        }
        HandlerResults.verify(method);
        TccMethod other = byName.put(method.name(), method);
        if (other != null
                && !(other.bean().equals(method.bean())
                        && other.method().getName().equals(method.method().getName())
                        && Arrays.equals(
                                other.method().getParameterTypes(),
                                method.method().getParameterTypes()))) {
            throw method.invalid(
                    "of the bean '" + method.bean() + "' has the name '" + method.name() + "', as does "
                            + other.method().getName() + " of the bean '" + other.bean() + "'",
                    "Give each @TccBranch its own name, because the name selects the handlers.");
        }
        return method;
    }

    /** Returns all TCC methods, including those of beans that have not been created, whose branches may still be open. */
    private List<TccMethod> all() {
        for (String bean : beans.getBeanDefinitionNames()) {
            if (!beans.containsSingleton(bean) && !beans.getBeanDefinition(bean).isAbstract()) {
                Class<?> type = beans.getType(bean, false);
                if (type != null && !type.isInterface()) {
                    register(bean, type);
                }
            }
        }
        return List.copyOf(byName.values());
    }

    /** Returns all methods, and reports each one that appears later. */
    List<TccMethod> completeStartup() {
        List<TccMethod> all = all();
        started = true;
        return all;
    }

    /** Whether the application has any TCC method. */
    public boolean hasAny() {
        return !byName.isEmpty() || !all().isEmpty();
    }

    Optional<TccMethod> findByName(String name) {
        return Optional.ofNullable(byName.get(name));
    }
}
