package dev.concordat.verification.bookshop;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.web.client.RestTemplateBuilder;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** Replaces the class of the same name in the bookshop when BootLinesIT runs it on Spring Boot 3.5. */
@SpringBootApplication
@EnableAsync
@EnableCaching
@EnableFeignClients
public class BookshopApplication {

    public static void main(String[] arguments) {
        SpringApplication.run(BookshopApplication.class, arguments);
    }

    @Bean
    RestClient restClient(RestClient.Builder builder) {
        return builder.build();
    }

    @Bean
    RestTemplate restTemplate(RestTemplateBuilder builder) {
        return builder.build();
    }

    @Bean
    WebClient webClient(WebClient.Builder builder) {
        return builder.build();
    }

    @Bean
    BranchExchange branchExchange(RestClient.Builder builder, @Value("${bookshop.branch}") String url) {
        return HttpServiceProxyFactory.builderFor(
                        RestClientAdapter.create(builder.baseUrl(url).build()))
                .build()
                .createClient(BranchExchange.class);
    }
}
