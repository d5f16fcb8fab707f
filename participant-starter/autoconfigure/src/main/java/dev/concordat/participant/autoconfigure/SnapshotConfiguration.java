package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.eclipselink.EclipseLinkCacheGuard;
import dev.concordat.participant.internal.adapter.mybatis.MyBatisCacheBypass;
import dev.concordat.participant.internal.coordinator.cluster.Clusters;
import dev.concordat.participant.internal.feature.snapshot.JdbcSnapshotSource;
import dev.concordat.participant.internal.feature.snapshot.SnapshotCacheOperations;
import dev.concordat.participant.internal.feature.snapshot.SnapshotJCacheOperations;
import dev.concordat.participant.internal.feature.snapshot.SnapshotLookup;
import dev.concordat.participant.internal.feature.snapshot.SnapshotOrders;
import dev.concordat.participant.internal.feature.snapshot.SnapshotReader;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.properties.SnapshotProperties;
import dev.concordat.protocol.CutRequest;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;

/** Configures consistent reads. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(SnapshotProperties.class)
class SnapshotConfiguration {

    @Bean
    @ConditionalOnMissingBean
    SnapshotReader concordatSnapshotReader(
            Clusters clusters, ConcordatProperties properties, ObjectProvider<SnapshotOrders> orders) {
        return new SnapshotReader(clusters, properties.timeout(), orders::getIfAvailable);
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnFlag("concordat.participant.snapshots")
    SnapshotOrders concordatSnapshotOrders(
            Identity identity,
            Clusters clusters,
            ObjectProvider<DataSourceRegistry> dataSources,
            ObjectProvider<SnapshotLookup> lookup) {
        CutRequest.Pin self = new CutRequest.Pin(identity.participant().value(), identity.incarnation());
        DataSourceRegistry registry = dataSources.getIfAvailable();
        if (registry != null) {
            registry.refuseSharedPools();
        }
        return new SnapshotOrders(
                self, clusters, registry == null ? null : new JdbcSnapshotSource(self, registry, lookup.getObject()));
    }

    @Bean
    @ConditionalOnMissingBean(name = "concordatSnapshotCacheOperations")
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static SmartInitializingSingleton concordatSnapshotCacheOperations(ListableBeanFactory beans) {
        return () -> {
            beans.getBeansOfType(CacheAspectSupport.class, false, false)
                    .values()
                    .forEach(SnapshotCacheOperations::install);
            SnapshotJCacheOperations.install(beans);
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.apache.ibatis.session.SqlSessionFactory")
    static class MyBatisConfiguration {

        @Bean
        @ConditionalOnMissingBean
        static MyBatisCacheBypass concordatMyBatisCacheBypass() {
            return new MyBatisCacheBypass();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = {"org.eclipse.persistence.jpa.JpaEntityManager", "org.springframework.orm.jpa.EntityManagerHolder"})
    static class EclipseLinkConfiguration {

        @Bean
        @ConditionalOnMissingBean
        static EclipseLinkCacheGuard concordatEclipseLinkCacheGuard() {
            return new EclipseLinkCacheGuard();
        }
    }
}
