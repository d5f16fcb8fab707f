package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberLookup;
import java.util.List;

/** The private members of Spring's HTTP clients, and of the clients of Jetty and Reactor Netty below them. */
enum SpringWebMember implements LibraryMember {
    HTTP_CLIENT(
            "httpClient|client",
            "org.springframework.http.client.JdkClientHttpRequestFactory",
            "org.springframework.http.client.ReactorClientHttpRequestFactory",
            "org.springframework.http.client.HttpComponentsClientHttpRequestFactory",
            "org.springframework.http.client.reactive.JdkClientHttpConnector",
            "org.springframework.http.client.reactive.ReactorClientHttpConnector",
            "org.springframework.http.client.reactive.HttpComponentsClientHttpConnector"),
    INTERCEPTORS("interceptors", "org.springframework.http.client.InterceptingClientHttpRequest"),
    EXECUTE("executeInternal/2", "org.springframework.http.client.InterceptingClientHttpRequest"),
    SPRING6_REQUEST(
            "this$0", "org.springframework.http.client.InterceptingClientHttpRequest$InterceptingRequestExecution"),
    SPRING6_ITERATOR(
            "iterator", "org.springframework.http.client.InterceptingClientHttpRequest$InterceptingRequestExecution"),
    OBSERVATIONS("observationRegistry", "org.springframework.web.client.DefaultRestClientBuilder"),
    JETTY_REDIRECTS("followRedirects", "org.eclipse.jetty.client.HttpClient"),
    NETTY_CONFIG("configuration/0", "reactor.netty.http.client.HttpClient"),
    NETTY_REDIRECTS("followRedirectPredicate", "reactor.netty.http.client.HttpClientConfig");

    @SuppressWarnings("ImmutableEnumChecker") // It only caches.
    private final MemberLookup lookup;

    SpringWebMember(String name, String... owners) {
        this.lookup = new MemberLookup(name, List.of(owners));
    }

    @Override
    public MemberLookup lookup() {
        return lookup;
    }
}
