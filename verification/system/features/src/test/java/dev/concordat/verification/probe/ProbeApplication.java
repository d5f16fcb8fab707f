package dev.concordat.verification.probe;

import dev.concordat.verification.bookshop.Databases;
import dev.concordat.verification.counter.Counter;
import dev.concordat.verification.counter.Increments;
import dev.concordat.verification.site.SecurityConfiguration;
import java.time.Duration;
import okhttp3.Dispatcher;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.registry.ImportHttpServices;

/** A service that executes plans with the ordinary features of a Spring application. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableAsync
@EnableResilientMethods
@EnableFeignClients(clients = ProbeFeign.class)
@ImportHttpServices(group = "probe", types = ProbeExchange.class)
@Import({
    Databases.class,
    Clients.class,
    Counter.class,
    Increments.class,
    Interpreter.class,
    LocalTransactionRunner.class,
    MixedWrites.class,
    ProbeController.class,
    ProbeGrpcClient.class,
    ProbeGrpcServer.class,
    Retries.class,
    Scopes.class,
    Scopes.Early.class,
    WorkerThreads.class,
    Writes.class
})
@SuppressWarnings("removal") // Applications still use RestTemplate.
class ProbeApplication {

    static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    @Bean
    RestClient restClient(RestClient.Builder builder) {
        return builder.build();
    }

    @Bean
    RestTemplate restTemplate(RestTemplateBuilder builder) {
        return builder.readTimeout(READ_TIMEOUT).build();
    }

    /** Nested calls to one host would exhaust the default limit of five. */
    @Bean
    OkHttpClient okHttpClient() {
        Dispatcher dispatcher = new Dispatcher();
        dispatcher.setMaxRequestsPerHost(dispatcher.getMaxRequests());
        return new OkHttpClient.Builder()
                .dispatcher(dispatcher)
                .readTimeout(READ_TIMEOUT)
                .addInterceptor(chain -> {
                    Request.Builder request = chain.request().newBuilder();
                    SecurityConfiguration.CREDENTIALS.forEach(request::header);
                    return chain.proceed(request.build());
                })
                .build();
    }

    @Bean
    WebClient webClient(WebClient.Builder builder) {
        return builder.build();
    }
}
