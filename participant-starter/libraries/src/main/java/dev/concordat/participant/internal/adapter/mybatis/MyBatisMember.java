package dev.concordat.participant.internal.adapter.mybatis;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberLookup;
import java.util.List;

/** The private members of MyBatis. */
enum MyBatisMember implements LibraryMember {
    TARGET("target", "org.apache.ibatis.plugin.Plugin"),
    CACHES("tcm", "org.apache.ibatis.executor.CachingExecutor"),
    /** A field of the proxies that Javassist generates, so it has no class to resolve. */
    HANDLER("handler"),
    LOADER(
            "lazyLoader",
            "org.apache.ibatis.executor.loader.javassist.JavassistProxyFactory$EnhancedResultObjectProxyImpl"),
    LOADS("loaderMap", "org.apache.ibatis.executor.loader.ResultLoaderMap");

    @SuppressWarnings("ImmutableEnumChecker") // It only caches.
    private final MemberLookup lookup;

    MyBatisMember(String name, String... owners) {
        this.lookup = new MemberLookup(name, List.of(owners));
    }

    @Override
    public MemberLookup lookup() {
        return lookup;
    }
}
