package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.springcloud.EtcdDiscoveryClient;
import dev.concordat.participant.internal.adapter.springcloud.SpringCloudRegistry;
import dev.concordat.participant.internal.coordinator.discovery.EtcdRegistry;
import dev.concordat.participant.internal.coordinator.discovery.NodeSources;
import dev.concordat.participant.internal.spring.properties.CoordinatorServiceProperties;
import dev.concordat.participant.internal.spring.properties.DiscoveryProperties;
import dev.concordat.participant.internal.spring.settings.ClientBundle;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import dev.concordat.protocol.internal.discovery.Etcd;
import dev.concordat.protocol.internal.discovery.RegistryHttp;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.ClassUtils;

/** Configures how the coordinators are found. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties({CoordinatorServiceProperties.class, DiscoveryProperties.class})
class DiscoveryConfiguration {

    private static final String DISCOVERY_CLIENT = "org.springframework.cloud.client.discovery.DiscoveryClient";

    @Bean
    @ConditionalOnMissingBean
    NodeSources concordatNodeSources(BeanFactory beans) {
        return new NodeSources(
                beans,
                () -> ClassUtils.isPresent(DISCOVERY_CLIENT, NodeSources.class.getClassLoader())
                        ? SpringCloudRegistry.of(beans)
                        : null);
    }

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnProperty(name = "concordat.discovery.type", havingValue = "etcd")
    @Nullable
    EtcdRegistry concordatEtcdRegistry(DiscoveryProperties properties, ObjectProvider<SslBundles> bundles) {
        return TrainingRun.<@Nullable EtcdRegistry>orSubstitute(() -> etcdRegistry(properties, bundles), () -> null);
    }

    private static EtcdRegistry etcdRegistry(DiscoveryProperties properties, ObjectProvider<SslBundles> bundles) {
        String bundle = properties.sslBundle();
        try {
            RegistryHttp http = new RegistryHttp(
                    properties.endpoints(),
                    bundle == null
                            ? null
                            : ClientBundle.open(bundles.getIfAvailable(), bundle, "concordat.discovery.ssl-bundle"));
            return new EtcdRegistry(new Etcd(http, properties.username(), properties::password));
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(
                    "concordat.discovery.endpoints is not usable: " + e.getMessage() + ".",
                    "List the client URLs of etcd, such as http://127.0.0.1:2379.");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = DISCOVERY_CLIENT)
    @ConditionalOnProperty(name = "concordat.discovery.type", havingValue = "etcd")
    static class EtcdDiscoveryClientConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @Nullable
        EtcdDiscoveryClient concordatEtcdDiscoveryClient(@Nullable EtcdRegistry registry) {
            return registry == null ? null : new EtcdDiscoveryClient(registry);
        }
    }
}
