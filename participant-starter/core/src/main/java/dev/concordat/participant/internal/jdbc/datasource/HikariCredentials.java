package dev.concordat.participant.internal.jdbc.datasource;

import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Reads and supplies the changing credentials of a pool, on HikariCP 6 and 7. */
final class HikariCredentials {

    /**
     * With this system property, HikariCP takes the credentials from a subclass's {@code getUsername()} and {@code
     * getPassword()}.
     */
    private static final String OVERRIDDEN_GETTERS = "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";

    private static final boolean HAS_PROVIDERS = ClassUtils.hasMethod(HikariDataSource.class, "getCredentialsProvider");

    private HikariCredentials() {}

    /** Returns the credentials with which the pool would open its next connection. */
    static Credentials of(HikariDataSource pool) {
        Credentials provided = HAS_PROVIDERS ? Hikari7.provided(pool) : null;
        if (provided != null) {
            return provided;
        }
        return Boolean.getBoolean(OVERRIDDEN_GETTERS)
                ? Credentials.of(pool.getUsername(), pool.getPassword())
                : pool.getCredentials();
    }

    /** A pool that gets the credentials anew for each connection. */
    static final class Pool extends HikariDataSource {

        private final Supplier<@Nullable Credentials> source;

        Pool(Supplier<@Nullable Credentials> source) {
            this.source = source;
        }

        @Override
        public Credentials getCredentials() {
            return Objects.requireNonNullElseGet(source.get(), super::getCredentials);
        }

        @Override
        public @Nullable String getUsername() {
            return getCredentials().getUsername();
        }

        @Override
        public @Nullable String getPassword() {
            return getCredentials().getPassword();
        }
    }

    /** Loaded only on HikariCP 7. */
    private static final class Hikari7 {

        static @Nullable Credentials provided(HikariDataSource pool) {
            HikariCredentialsProvider provider = pool.getCredentialsProvider();
            return provider == null ? null : provider.getCredentials();
        }
    }
}
