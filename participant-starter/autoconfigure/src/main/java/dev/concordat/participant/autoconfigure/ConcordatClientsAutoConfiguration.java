package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.httpcomponents.HttpComponentsBeanPostProcessor;
import dev.concordat.participant.internal.adapter.jdkhttp.JdkClientBeanPostProcessor;
import dev.concordat.participant.internal.adapter.jdkhttp.ProxySelectorInstaller;
import dev.concordat.participant.internal.adapter.okhttp.OkHttpBeanPostProcessor;
import dev.concordat.participant.internal.adapter.springweb.RestClientBeanPostProcessor;
import dev.concordat.participant.internal.adapter.webflux.WebClientBeanPostProcessor;
import dev.concordat.participant.propagation.BranchPropagationFilter;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import dev.concordat.participant.propagation.FeignPropagation;
import dev.concordat.participant.propagation.HttpComponentsPropagation;
import dev.concordat.participant.propagation.OkHttpPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import feign.Capability;
import okhttp3.OkHttpClient;
import org.apache.hc.client5.http.classic.ExecChainHandler;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Instruments client beans, and configures the clients other than Spring's blocking ones. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ConcordatClientsAutoConfiguration {

    @Bean
    static ProxySelectorInstaller concordatProxySelectorInstaller() {
        return new ProxySelectorInstaller();
    }

    @Bean
    @ConditionalOnMissingBean
    static JdkClientBeanPostProcessor concordatJdkClientBeans(ObjectProvider<OutgoingCalls> calls) {
        return new JdkClientBeanPostProcessor(calls::getObject);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({RestClient.class, RestTemplate.class})
    static class RestClientConfiguration {

        @Bean
        @ConditionalOnMissingBean
        static RestClientBeanPostProcessor concordatRestClientBeans(
                ObjectProvider<BranchPropagationInterceptor> interceptor) {
            return new RestClientBeanPostProcessor(interceptor::getObject);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({WebClient.class, Mono.class})
    static class WebClientConfiguration {

        @Bean
        @ConditionalOnMissingBean
        BranchPropagationFilter branchPropagationFilter(OutgoingCalls calls) {
            return new BranchPropagationFilter(calls);
        }

        @Bean
        @ConditionalOnMissingBean
        static WebClientBeanPostProcessor concordatWebClientBeans(ObjectProvider<BranchPropagationFilter> filter) {
            return new WebClientBeanPostProcessor(filter::getObject);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(OkHttpClient.class)
    static class OkHttpConfiguration {

        @Bean
        @ConditionalOnMissingBean
        OkHttpPropagation concordatOkHttpPropagation(OutgoingCalls calls) {
            return new OkHttpPropagation(calls);
        }

        @Bean
        @ConditionalOnMissingBean
        static OkHttpBeanPostProcessor concordatOkHttpBeans(ObjectProvider<OkHttpPropagation> propagation) {
            return new OkHttpBeanPostProcessor(propagation::getObject);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Capability.class)
    static class FeignConfiguration {

        @Bean
        @ConditionalOnMissingBean
        FeignPropagation concordatFeignPropagation(OutgoingCalls calls) {
            return new FeignPropagation(calls);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ExecChainHandler.class)
    static class HttpComponentsConfiguration {

        @Bean
        @ConditionalOnMissingBean
        HttpComponentsPropagation concordatHttpComponentsPropagation(OutgoingCalls calls) {
            return new HttpComponentsPropagation(calls);
        }

        @Bean
        @ConditionalOnMissingBean
        static HttpComponentsBeanPostProcessor concordatHttpComponentsBeans(
                ObjectProvider<HttpComponentsPropagation> propagation) {
            return new HttpComponentsBeanPostProcessor(propagation::getObject);
        }
    }
}
