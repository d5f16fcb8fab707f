package dev.concordat.participant.internal.adapter.httpcomponents;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberLookup;
import java.util.List;

/** The private members of Apache HttpClient. */
public enum HttpComponentsMember implements LibraryMember {
    CONFIG(
            "defaultConfig",
            "org.apache.hc.client5.http.impl.classic.InternalHttpClient",
            "org.apache.hc.client5.http.impl.async.InternalAbstractHttpAsyncClient"),
    REDIRECTS("redirectsEnabled", "org.apache.hc.client5.http.config.RequestConfig"),
    STRATEGY(
            "redirectStrategy",
            "org.apache.hc.client5.http.impl.classic.RedirectExec",
            "org.apache.hc.client5.http.impl.async.AsyncRedirectExec"),
    CHAIN(
            "execChain",
            "org.apache.hc.client5.http.impl.classic.InternalHttpClient",
            "org.apache.hc.client5.http.impl.async.InternalAbstractHttpAsyncClient"),
    NEXT(
            "next",
            "org.apache.hc.client5.http.impl.classic.ExecChainElement",
            "org.apache.hc.client5.http.impl.async.AsyncExecChainElement"),
    HANDLER(
            "handler",
            "org.apache.hc.client5.http.impl.classic.ExecChainElement",
            "org.apache.hc.client5.http.impl.async.AsyncExecChainElement"),
    ENTRIES(
            "execInterceptors",
            "org.apache.hc.client5.http.impl.classic.HttpClientBuilder",
            "org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder"),
    INTERCEPTOR(
            "interceptor",
            "org.apache.hc.client5.http.impl.classic.HttpClientBuilder$ExecInterceptorEntry",
            "org.apache.hc.client5.http.impl.async.HttpAsyncClientBuilder$ExecInterceptorEntry");

    @SuppressWarnings("ImmutableEnumChecker") // It only caches.
    private final MemberLookup lookup;

    HttpComponentsMember(String name, String... owners) {
        this.lookup = new MemberLookup(name, List.of(owners));
    }

    @Override
    public MemberLookup lookup() {
        return lookup;
    }
}
