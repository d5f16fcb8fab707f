package dev.concordat.participant.calls;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.support.Closing;
import dev.concordat.participant.propagation.HttpComponentsPropagation;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagatingHttpClient;
import dev.concordat.participant.testapp.HotelService;
import dev.concordat.participant.testapp.RunningNotes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.boot.http.client.reactive.ClientHttpConnectorBuilder;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** The builders, clients and executors of one application that its threads may share, each with a way to call the hotel. */
@SuppressWarnings("removal") // Applications still use RestTemplate.
final class SharedClients implements AutoCloseable {

    /** Writes a note at the hotel. */
    interface Call {
        void write(String text) throws Exception;
    }

    /** {@code use} touches the shared object without a request, so that it can be repeated often. */
    record Shared(Supplier<?> use, Call call) {}

    final Map<String, Shared> byName = new LinkedHashMap<>();

    private final RunningNotes hotel;
    private final List<Object> resources = new ArrayList<>();

    SharedClients(RunningNotes travel, RunningNotes hotel) {
        this.hotel = hotel;
        addBuilders(travel);
        addClients(travel);
    }

    private void addBuilders(RunningNotes travel) {
        WebClient.Builder web = travel.bean(WebClient.Builder.class);
        WebClient.Builder mutated = travel.bean(WebClient.class).mutate();
        RestClient.Builder rest = travel.bean(RestClient.Builder.class);
        RestClient.Builder cleared = travel.bean(RestClient.Builder.class).requestInterceptors(List::clear);
        addWeb("WebClient.Builder", web::build);
        addWeb("clones of a WebClient.Builder", () -> web.clone().build());
        addWeb("the builder of a WebClient", mutated::build);
        addWeb(
                "mutations of a WebClient",
                () -> travel.bean(WebClient.class).mutate().build());
        addRest("RestClient.Builder", rest::build);
        addRest("RestClient.Builder without interceptors", cleared::build);
        addRest(
                "mutations of a RestClient",
                () -> travel.bean(RestClient.class).mutate().build());

        // The threads race to create the second client of these two.
        ClientHttpRequestFactoryBuilder<?> factories = travel.bean(ClientHttpRequestFactoryBuilder.class);
        ClientHttpConnectorBuilder<?> connectors = travel.bean(ClientHttpConnectorBuilder.class);
        ClientHttpRequestFactory factory = track(factories.build());
        ClientHttpConnector connector = track(connectors.build());
        addWeb("a connector", () -> web.clone().clientConnector(connector).build());
        RestTemplateBuilder templates = travel.bean(RestTemplateBuilder.class).requestFactory(() -> factory);
        byName.put("RestTemplateBuilder", new Shared(templates::build, text -> post(templates.build(), text)));

        RestTemplate replaced = templates.build();
        replaced.setInterceptors(List.of((request, body, next) -> next.execute(request, body)));
        add("RestTemplate with replaced interceptors", text -> post(replaced, text));
    }

    private void addClients(RunningNotes travel) {
        RestTemplate template = travel.bean(RestTemplate.class);
        HttpClient jdk = track(new PropagatingHttpClient(HttpClient.newHttpClient(), travel.bean(OutgoingCalls.class)));
        CloseableHttpClient apache = track(travel.bean(HttpComponentsPropagation.class)
                .addTo(HttpClients.custom())
                .build());
        AsyncTaskExecutor executor = travel.bean(AsyncTaskExecutor.class);
        ExecutorService wrapped = track(GlobalTransactionContext.wrap(Executors.newCachedThreadPool()));
        addWeb("WebClient", () -> travel.bean(WebClient.class));
        addRest("RestClient", () -> travel.bean(RestClient.class));
        add("RestTemplate", text -> post(template, text));
        add("an HTTP interface", travel.bean(HotelService.class)::write);
        add("Feign", travel.bean(HotelFeign.class)::write);
        add("Apache HttpClient", text -> apache.execute(new HttpPost(url(text)), response -> response.getCode()));
        add(
                "the JDK's client",
                text -> jdk.send(
                        HttpRequest.newBuilder(URI.create(url(text)))
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.discarding()));
        add(
                "an executor bean",
                text -> executor.submit(() -> post(template, text)).get());
        add(
                "a wrapped executor",
                text -> wrapped.submit(() -> post(template, text)).get());
    }

    private void addWeb(String name, Supplier<WebClient> client) {
        byName.put(
                name,
                new Shared(
                        client,
                        text -> client.get()
                                .post()
                                .uri(url(text))
                                .retrieve()
                                .toBodilessEntity()
                                .block()));
    }

    private void addRest(String name, Supplier<RestClient> client) {
        byName.put(
                name,
                new Shared(
                        client,
                        text -> client.get().post().uri(url(text)).retrieve().toBodilessEntity()));
    }

    private void add(String name, Call call) {
        byName.put(name, new Shared(() -> call, call));
    }

    private void post(RestTemplate template, String text) {
        template.postForEntity(url(text), null, Void.class);
    }

    private String url(String text) {
        return hotel.url("/write/" + text);
    }

    private <T> T track(T resource) {
        resources.add(resource);
        return resource;
    }

    @Override
    public void close() {
        resources.forEach(Closing::close);
    }
}
