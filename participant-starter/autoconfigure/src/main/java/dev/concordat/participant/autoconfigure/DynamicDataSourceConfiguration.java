package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.dynamicdatasource.DsTxListenerFactory;
import dev.concordat.participant.internal.adapter.dynamicdatasource.DynamicDataSourcePostProcessor;
import dev.concordat.participant.internal.jdbc.datasource.EnlistingPostProcessor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the adapter for baomidou's dynamic-datasource. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "com.baomidou.dynamic.datasource.DynamicRoutingDataSource")
class DynamicDataSourceConfiguration {

    @Bean
    static DynamicDataSourcePostProcessor concordatDynamicDataSourcePostProcessor(
            ObjectProvider<EnlistingPostProcessor> enlisting) {
        return new DynamicDataSourcePostProcessor(() -> enlisting.getObject().routedSources());
    }

    @Bean
    @ConditionalOnClass(name = "com.baomidou.dynamic.datasource.tx.DsTxEventListenerFactory")
    static DsTxListenerFactory concordatDsTxListenerFactory(ListableBeanFactory beans) {
        return new DsTxListenerFactory(beans);
    }
}
