package dev.concordat.participant.internal.feature.tcc;

import dev.concordat.participant.internal.jdbc.datasource.DataSourceChain;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceFinder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.util.StringUtils;

/** Resolves the transaction manager of a TCC method as {@code @Transactional} does, and its DataSource. */
final class TccManagers {

    static final String DEFAULT_NAME = "tcc";

    /** 36^5: five characters complete a resource name. */
    private static final int HASHES = 60_466_176;

    private final ListableBeanFactory beans;

    TccManagers(ListableBeanFactory beans) {
        this.beans = beans;
    }

    PlatformTransactionManager of(TccMethod method) {
        String qualifier = qualifier(method);
        try {
            TransactionManagementConfigurer configurer =
                    beans.getBeanProvider(TransactionManagementConfigurer.class).getIfUnique();
            if (qualifier != null) {
                return BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                        beans, PlatformTransactionManager.class, qualifier);
            }
            return configurer != null
                            && configurer.annotationDrivenTransactionManager()
                                    instanceof PlatformTransactionManager configured
                    ? configured
                    : beans.getBean(PlatformTransactionManager.class);
        } catch (BeansException e) {
            throw method.invalid(
                    "has no transaction manager for its records: " + e.getMessage(),
                    "Configure a DataSource. If there are several managers, name one in @Transactional.");
        }
    }

    /** Spring also takes a class-level {@code @Qualifier} as the manager's name, if such a manager exists. */
    private @Nullable String qualifier(TccMethod method) {
        if (StringUtils.hasText(method.attribute().getQualifier())) {
            return method.attribute().getQualifier();
        }
        String classQualifier = BeanFactoryAnnotationUtils.getQualifierValue(method.type());
        return StringUtils.hasText(classQualifier)
                        && !BeanFactoryAnnotationUtils.qualifiedBeansOfType(
                                        beans, PlatformTransactionManager.class, classQualifier)
                                .isEmpty()
                ? classQualifier
                : null;
    }

    /** Names the resource after the declared manager, which is the same at every instance and after a restart. */
    String resourceName(TccMethod method) {
        return resourceName(qualifier(method));
    }

    private static String resourceName(@Nullable String qualifier) {
        return qualifier == null
                ? DEFAULT_NAME
                : DEFAULT_NAME + Integer.toString(Math.floorMod(qualifier.hashCode(), HASHES), Character.MAX_RADIX);
    }

    /** Returns all managers by the resource names that a method could give them. */
    Map<String, PlatformTransactionManager> byResourceName() {
        Map<String, PlatformTransactionManager> found = new LinkedHashMap<>();
        beans.getBeansOfType(PlatformTransactionManager.class, false, false)
                .forEach((bean, manager) -> found.put(resourceName(bean), manager));
        beans.getBeanProvider(PlatformTransactionManager.class).ifUnique(manager -> found.put(DEFAULT_NAME, manager));
        return found;
    }

    /** Returns the manager's DataSource if records could be stored there. */
    static Optional<DataSource> usableDataSource(PlatformTransactionManager manager) {
        return DataSourceFinder.of(manager).stream()
                .findFirst()
                .filter(found -> DataSourceChain.enlists(found) && !DataSourceChain.isRouting(found));
    }

    DataSource dataSource(TccMethod method, PlatformTransactionManager manager) {
        DataSource dataSource = DataSourceFinder.of(manager).stream()
                .findFirst()
                .filter(DataSourceChain::enlists)
                .orElseThrow(() -> method.invalid(
                        "uses a transaction manager without a participating DataSource, in which its records could be stored",
                        "Use the JDBC or JPA transaction manager of a DataSource that is not excluded."));
        if (DataSourceChain.isRouting(dataSource)) {
            throw method.invalid(
                    "uses a routing DataSource, so recovery could not find its records",
                    "Name the transaction manager of a single database in @Transactional.");
        }
        return dataSource;
    }
}
