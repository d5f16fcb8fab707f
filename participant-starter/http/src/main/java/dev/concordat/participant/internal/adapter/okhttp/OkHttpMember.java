package dev.concordat.participant.internal.adapter.okhttp;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberLookup;
import java.util.List;

/** The private members of OkHttp and Retrofit. */
enum OkHttpMember implements LibraryMember {
    CLIENT("client", "okhttp3.internal.connection.RealCall"),
    EXECUTOR("executorServiceOrNull|executorService", "okhttp3.Dispatcher"),
    INTERCEPTORS("interceptors", "okhttp3.OkHttpClient"),
    RETROFIT_SERVICE("instance", "retrofit2.Invocation"),
    RETROFIT_METHOD("method", "retrofit2.Invocation"),
    RETROFIT_INSTANCE("this$0", "retrofit2.Retrofit$1"),
    RETROFIT_METHODS("serviceMethodCache", "retrofit2.Retrofit"),
    RETROFIT_CONVERTER("responseConverter", "retrofit2.HttpServiceMethod");

    @SuppressWarnings("ImmutableEnumChecker") // It only caches.
    private final MemberLookup lookup;

    OkHttpMember(String name, String... owners) {
        this.lookup = new MemberLookup(name, List.of(owners));
    }

    @Override
    public MemberLookup lookup() {
        return lookup;
    }
}
