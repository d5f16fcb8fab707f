package dev.concordat.participant.internal.jdbc.datasource;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;

/** Shows Spring Boot's pool metrics the pool behind a {@link TypedDataSource}, because they read its fields. */
public final class PoolMetadataPostProcessor implements BeanPostProcessor {

    /** Spring Boot's providers are lambdas, so no injection point depends on their class. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DataSourcePoolMetadataProvider provider
                        && bean.getClass().isSynthetic()
                ? (DataSourcePoolMetadataProvider)
                        source -> provider.getDataSourcePoolMetadata(TypedDataSource.untyped(source))
                : bean;
    }
}
