package dev.concordat.participant.autoconfigure;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds required injection points that only an auto-configured DataSource can satisfy. An application that has one cannot
 * start without a database.
 */
final class DatabaseDependencies {

    private static final Set<String> TYPES = Set.of(
            "javax.sql.DataSource",
            "com.zaxxer.hikari.HikariDataSource",
            "org.springframework.jdbc.core.JdbcOperations",
            "org.springframework.jdbc.core.JdbcTemplate",
            "org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations",
            "org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate",
            "org.springframework.jdbc.core.simple.JdbcClient",
            "org.jooq.DSLContext");

    private DatabaseDependencies() {}

    static boolean isAnyUnsatisfied(ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanDefinitionNames())
                .map(beans::getBeanDefinition)
                .filter(definition -> !definition.isLazyInit() && !definition.isAbstract())
                .flatMap(definition -> injectionPoints(definition, beans).stream())
                .filter(point -> TYPES.contains(point.getDependencyType().getName()) && point.isRequired())
                .anyMatch(point -> beans.getBeanNamesForType(point.getDependencyType(), true, false).length == 0);
    }

    private static List<DependencyDescriptor> injectionPoints(
            BeanDefinition definition, ConfigurableListableBeanFactory beans) {
        MethodMetadata factory =
                definition instanceof AnnotatedBeanDefinition annotated ? annotated.getFactoryMethodMetadata() : null;
        String name = factory == null ? definition.getBeanClassName() : factory.getReturnTypeName();
        if (name == null) {
            return List.of();
        }
        List<DependencyDescriptor> points = new ArrayList<>();
        try {
            Class<?> type = ClassUtils.forName(name, beans.getBeanClassLoader());
            if (factory == null) {
                addConstructor(type, points);
            } else {
                ReflectionUtils.doWithMethods(
                        ClassUtils.forName(factory.getDeclaringClassName(), beans.getBeanClassLoader()),
                        method -> addParameters(method, points),
                        method -> method.getName().equals(factory.getMethodName()));
            }
            ReflectionUtils.doWithFields(
                    type, field -> points.add(new DependencyDescriptor(field, true)), DatabaseDependencies::isInjected);
            ReflectionUtils.doWithMethods(
                    type, method -> addParameters(method, points), DatabaseDependencies::isInjected);
            return List.copyOf(points);
        } catch (ClassNotFoundException | LinkageError | IllegalStateException unloadable) {
            // Spring reports such a class if it has to create the bean.
            return List.copyOf(points);
        }
    }

    private static void addConstructor(Class<?> type, List<DependencyDescriptor> points) {
        List<Constructor<?>> constructors = Stream.of(type.getDeclaredConstructors())
                .filter(constructor -> !constructor.isSynthetic())
                .toList();
        constructors.stream()
                .filter(constructor -> constructors.size() == 1 || isInjected(constructor))
                .forEach(constructor -> addParameters(constructor, points));
    }

    private static void addParameters(Executable executable, List<DependencyDescriptor> points) {
        for (int i = 0; i < executable.getParameterCount(); i++) {
            MethodParameter parameter = MethodParameter.forExecutable(executable, i);
            Autowired autowired = parameter.getParameterAnnotation(Autowired.class);
            points.add(new DependencyDescriptor(parameter, autowired == null || autowired.required()));
        }
    }

    private static boolean isInjected(AnnotatedElement member) {
        MergedAnnotations annotations = MergedAnnotations.from(member);
        MergedAnnotation<Autowired> autowired = annotations.get(Autowired.class);
        return autowired.isPresent()
                ? autowired.getBoolean("required")
                : annotations.isPresent("jakarta.inject.Inject")
                        || annotations.isPresent("jakarta.annotation.Resource");
    }
}
