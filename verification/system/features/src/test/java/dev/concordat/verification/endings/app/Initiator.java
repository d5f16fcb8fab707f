package dev.concordat.verification.endings.app;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.propagation.BranchPropagationInterceptor;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import reactor.core.publisher.Mono;

/** Makes one call in a global transaction, and catches its errors. */
@RestController
@SuppressWarnings("removal") // Applications still use RestTemplate.
class Initiator {

    private static final ClientHttpRequestInterceptor HIDES_ERRORS = (request, body, next) -> {
        ClientHttpResponse response = next.execute(request, body);
        if (!response.getStatusCode().isError()) {
            return response;
        }
        response.close();
        return new EmptySuccess();
    };

    private final GlobalTransactionTemplate global;
    private final RestClient rest;
    private final RestClient hidingRest;
    private final RestClient following;
    private final WebClient web;
    private final WebClient hidingWeb;
    private final RestTemplate otherInterceptors;
    private final RestTemplate noInterceptors;
    private final RestTemplate hidingTemplate;

    private static final class PlannedAbort extends RuntimeException {}

    Initiator(
            GlobalTransactionTemplate global,
            RestClient.Builder rest,
            WebClient.Builder web,
            BranchPropagationInterceptor propagation,
            BeanFactory beans)
            throws ReflectiveOperationException {
        this.global = global;
        this.rest = rest.build();
        this.hidingRest = rest.clone().requestInterceptor(HIDES_ERRORS).build();
        this.following = RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .build()))
                .requestInterceptor(propagation)
                .build();
        this.web = web.build();
        this.hidingWeb = web.clone()
                .filter((request, next) -> next.exchange(request).flatMap(Initiator::hideError))
                .build();
        this.otherInterceptors = template(beans, (request, body, next) -> next.execute(request, body));
        this.noInterceptors = template(beans);
        this.hidingTemplate = template(beans, HIDES_ERRORS);
    }

    private static Mono<ClientResponse> hideError(ClientResponse response) {
        return response.statusCode().isError()
                ? response.releaseBody()
                        .thenReturn(ClientResponse.create(HttpStatus.OK).build())
                : Mono.just(response);
    }

    /** The builder's package differs between the versions of Spring Boot. */
    private static RestTemplate template(BeanFactory beans, ClientHttpRequestInterceptor... interceptors)
            throws ReflectiveOperationException {
        Object builder = beans.getBean("restTemplateBuilder");
        RestTemplate template =
                (RestTemplate) builder.getClass().getMethod("build").invoke(builder);
        template.setInterceptors(List.of(interceptors));
        return template;
    }

    /** Returns the outcome, and on further lines the status and the body that the caller has received. */
    @PostMapping("/run")
    String run(Caller caller, boolean abort, @RequestBody String url) {
        GlobalTransactionOptions options = GlobalTransactionOptions.DEFAULTS.withPrepare(
                caller == Caller.EARLY_PREPARE ? Prepare.ON_RETURN : Prepare.DEFAULT);
        AtomicReference<String> received = new AtomicReference<>();
        try {
            global.execute(caller == Caller.SAGA ? options.withSaga() : options, transaction -> {
                received.set(call(caller, URI.create(url)));
                if (abort) {
                    throw new PlannedAbort();
                }
                return null;
            });
            return "committed\n" + received;
        } catch (GlobalTransactionAbortedException | PlannedAbort e) {
            return e.toString().replace('\n', ' ') + "\n" + received;
        }
    }

    private String call(Caller caller, URI url) {
        try {
            ResponseEntity<String> response = send(caller, url);
            return response.getStatusCode().value() + "\n" + Objects.toString(response.getBody(), "");
        } catch (RestClientResponseException | WebClientResponseException | BranchRefusedException e) {
            return "500\n" + e;
        }
    }

    private ResponseEntity<String> send(Caller caller, URI url) {
        return switch (caller) {
            case REST_CLIENT, EARLY_PREPARE, SAGA -> send(rest, url);
            case HIDING_REST_CLIENT -> send(hidingRest, url);
            case CLIENT_THAT_FOLLOWS_REDIRECTS -> send(following, url);
            case WEB_CLIENT -> send(web, url);
            case HIDING_WEB_CLIENT -> send(hidingWeb, url);
            case TEMPLATE_WITH_OTHER_INTERCEPTORS -> send(otherInterceptors, url);
            case TEMPLATE_WITHOUT_INTERCEPTORS -> send(noInterceptors, url);
            case HIDING_TEMPLATE -> send(hidingTemplate, url);
            case PLAIN, PLAIN_READING_HEADERS -> throw new IllegalArgumentException(caller + " has no starter");
        };
    }

    private static ResponseEntity<String> send(RestClient client, URI url) {
        return client.post().uri(url).retrieve().toEntity(String.class);
    }

    private static ResponseEntity<String> send(WebClient client, URI url) {
        return client.post().uri(url).retrieve().toEntity(String.class).block();
    }

    private static ResponseEntity<String> send(RestTemplate client, URI url) {
        return client.postForEntity(url, "", String.class);
    }

    private static final class EmptySuccess implements ClientHttpResponse {

        @Override
        public HttpStatusCode getStatusCode() {
            return HttpStatus.OK;
        }

        @Override
        public String getStatusText() {
            return "OK";
        }

        @Override
        public HttpHeaders getHeaders() {
            return new HttpHeaders();
        }

        @Override
        public InputStream getBody() {
            return InputStream.nullInputStream();
        }

        @Override
        public void close() {}
    }
}
