package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.participant.internal.support.LibraryMember;
import dev.concordat.participant.internal.support.MemberLookup;
import java.util.List;

/** The private members of connection pools and logging proxies. */
public enum PoolMember implements LibraryMember {
    HIKARI_POOL("pool", "com.zaxxer.hikari.HikariDataSource"),
    TOMCAT_POOL("pool", "org.apache.tomcat.jdbc.pool.DataSourceProxy"),
    TOMCAT_DISCARD("setDiscarded/1", "org.apache.tomcat.jdbc.pool.PooledConnection"),
    AGROAL_HANDLER("getHandler/0", "io.agroal.pool.wrapper.ConnectionWrapper"),
    AGROAL_FLUSH("setFlushOnly/0", "io.agroal.pool.ConnectionHandler"),
    PROXY_DATA_SOURCE(
            "realDataSource|dataSource",
            "com.p6spy.engine.spy.P6DataSource",
            "net.ttddyy.dsproxy.support.ProxyDataSource"),
    PROXY_TARGET("getTarget/0", "net.ttddyy.dsproxy.proxy.ProxyJdbcObject"),
    PROXY_DELEGATE("getDelegate/0", "com.p6spy.engine.wrapper.ConnectionWrapper");

    @SuppressWarnings("ImmutableEnumChecker") // It only caches.
    private final MemberLookup lookup;

    PoolMember(String name, String... owners) {
        this.lookup = new MemberLookup(name, List.of(owners));
    }

    @Override
    public MemberLookup lookup() {
        return lookup;
    }
}
