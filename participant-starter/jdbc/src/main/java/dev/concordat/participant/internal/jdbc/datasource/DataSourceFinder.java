package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.support.SpringMember;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.jdbc.core.JdbcOperations;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcOperations;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the DataSources that a bean uses, as far as reflection reveals them: through its {@code getDataSource()}
 * (JdbcTemplate, transaction managers, entity manager factories), the configuration of jOOQ and MyBatis, and the fields
 * of the application's own classes. None of those libraries has to be on the class path.
 */
public final class DataSourceFinder {

    private static final Logger LOG = LoggerFactory.getLogger(DataSourceFinder.class);
    private static final List<List<String>> PATHS = List.of(
            List.of("getDataSource"),
            List.of("configuration", "connectionProvider", "dataSource"),
            List.of("getConfiguration", "getEnvironment", "getDataSource"));
    private static final List<String> LIBRARIES = List.of(
            "java.", "javax.", "jakarta.", "jdk.", "sun.", "org.springframework.", "org.hibernate.", "org.apache.");

    private DataSourceFinder() {}

    public static List<DataSource> of(Object bean) {
        List<DataSource> found = new ArrayList<>();
        for (List<String> path : PATHS) {
            if (invokeGetters(bean, path) instanceof DataSource dataSource) {
                found.add(dataSource);
            }
        }
        Object target = AopProxyUtils.getSingletonTarget(bean);
        scanFields(target == null ? bean : target, found);
        return found;
    }

    private static @Nullable Object invokeGetters(Object bean, List<String> path) {
        Object current = bean;
        for (String name : path) {
            if (current == null) {
                return null;
            }
            Method method = ClassUtils.getMethodIfAvailable(current.getClass(), name);
            current = method == null || isBeanMethod(method) ? null : call(method, current);
        }
        return current;
    }

    /** Calling a {@code @Bean} method of a configuration class without a proxy would create a second instance. */
    private static boolean isBeanMethod(Method method) {
        return AnnotationUtils.findAnnotation(method, Bean.class) != null;
    }

    private static @Nullable Object call(Method method, Object target) {
        try {
            ReflectionUtils.makeAccessible(method);
            return method.invoke(target);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("Could not call a bean's method to find its DataSource, method={}", method, e);
            return null;
        }
    }

    private static void scanFields(Object bean, List<DataSource> found) {
        for (Class<?> type = bean.getClass(); type != null && isApplicationClass(type); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && isJdbcAccessType(field.getType())) {
                    addAll(read(field, bean), found);
                }
            }
        }
    }

    private static boolean isApplicationClass(Class<?> type) {
        return LIBRARIES.stream().noneMatch(type.getName()::startsWith);
    }

    private static boolean isJdbcAccessType(Class<?> type) {
        return DataSource.class.isAssignableFrom(type)
                || JdbcOperations.class.isAssignableFrom(type)
                || NamedParameterJdbcOperations.class.isAssignableFrom(type)
                || JdbcClient.class.isAssignableFrom(type);
    }

    private static @Nullable Object read(Field field, Object bean) {
        try {
            ReflectionUtils.makeAccessible(field);
            return field.get(bean);
        } catch (IllegalAccessException | InaccessibleObjectException e) {
            LOG.debug("Could not read a bean's field to find its DataSource, field={}", field, e);
            return null;
        }
    }

    private static void addAll(@Nullable Object value, List<DataSource> found) {
        if (value instanceof DataSource dataSource) {
            found.add(dataSource);
        } else if (value instanceof NamedParameterJdbcOperations named) {
            addAll(named.getJdbcOperations(), found);
        } else if (value instanceof JdbcClient client) {
            addAll(SpringMember.JDBC_OPERATIONS.getUnlessForeign(client), found);
        } else if (value != null && invokeGetters(value, List.of("getDataSource")) instanceof DataSource dataSource) {
            found.add(dataSource);
        }
    }
}
